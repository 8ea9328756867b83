#include "real/embedded/store_error.hpp"

#include <array>
#include <string>

#include "core/machine/reply.hpp"

namespace snowflk::real {
namespace {

struct ErrorRewording {
  std::string_view node_text;
  std::string_view store_text;
};

// Only prefixes and suffixes are replaced, because a path in between may contain any text.
constexpr auto kPrefixRewordings = std::to_array<ErrorRewording>({
    {"another server uses ", "another Bitcask or program uses "},
    {machine::kDiskFullText, "the disk is full: erase keys, or free disk space"},
    {machine::kDiskErrorText, "a disk write or sync failed: close and reopen the store"},
    {"MISCONF ", ""},
});
constexpr auto kSuffixRewordings = std::to_array<ErrorRewording>({
    {"not a snowflk file: bootstrap in a new or empty directory",
     "not a store file: use a new or empty directory"},
    {", and the node was not told to bootstrap", ""},
    {": this node's votes are lost, so it must not start under its old identity", ""},
    {", and this node's last vote with it, so it must not start under its old identity", ""},
    {", but this is node 1 of cluster 1",
     ", and is not a standalone store. To restore the backup of one, omit --cluster-id and "
     "--node-id"},
    {", but this one has the member 1: their majorities need not overlap, and what was "
     "acknowledged could be lost",
     ", and is not a standalone store"},
});

}  // namespace

BitcaskError store_error(std::string_view text) {
  std::string reworded{text};
  for (const auto& [node_text, store_text] : kPrefixRewordings) {
    if (reworded.starts_with(node_text)) reworded.replace(0, node_text.size(), store_text);
  }
  for (const auto& [node_text, store_text] : kSuffixRewordings) {
    if (!reworded.ends_with(node_text)) continue;
    reworded.replace(reworded.size() - node_text.size(), node_text.size(), store_text);
  }
  return BitcaskError{reworded};
}

}  // namespace snowflk::real
