// Stores notes in the embedded storage engine, without a server.
//
//   build/release/bin/notes milk "two bottles"     then: build/release/bin/notes
#include <cstdio>

#include <snowflk/bitcask.hpp>

int main(int argc, char** argv) {
  try {
    snowflk::Bitcask notes{"notes.data"};
    if (argc == 3) notes.put(argv[1], argv[2]);
    if (argc == 2) notes.erase(argv[1]);
    notes.fold([](std::string_view name, std::string_view text) {
      std::printf("%.*s: %.*s\n", int(name.size()), name.data(), int(text.size()), text.data());
    });
  } catch (const snowflk::BitcaskError& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 1;
  }
}
