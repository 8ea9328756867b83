#include "real/disk/mapped_files.hpp"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

namespace snowflk::real {
namespace {

/// Well below Linux's default limit of about 65,000 mappings per process.
constexpr std::size_t kMappingsMax = 4096;
/// For longer ranges, one pread() is cheaper than a madvise() per page.
constexpr u32 kMappedReadBytesMax = 8192;
/// MADV_POPULATE_READ, which older headers lack. Linux rejects it before 5.14, and pread() is used.
constexpr int kMadvisePopulateRead = 22;

std::size_t page_bytes() {
  static const auto kBytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  return kBytes;
}

}  // namespace

MappedFiles::~MappedFiles() {
  while (!mappings_.empty()) forget(mappings_.begin()->first);
}

MappedFiles::Mapping MappedFiles::map(const Fd* file) {
  struct stat status{};
  if (file == nullptr || ::fstat(file->get(), &status) != 0) return {};
  const auto size = static_cast<std::size_t>(status.st_size);
  void* const address = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, file->get(), 0);
  if (address == MAP_FAILED) return {};
  ::madvise(address, size, MADV_RANDOM);
  return {.bytes = {static_cast<std::byte*>(address), size},
          .prefaulted_pages = std::vector<bool>(size / page_bytes() + 1)};
}

std::optional<Bytes> MappedFiles::read(const bitcask::DiskRead& read, FileTable& files) {
  if (read.length > kMappedReadBytesMax) return std::nullopt;
  auto found = mappings_.find(read.file);
  if (found == mappings_.end()) {
    if (mappings_.size() >= kMappingsMax) return std::nullopt;
    found = mappings_.emplace(read.file, map(files.open(read.file).get())).first;
  }
  auto& [bytes, prefaulted_pages] = found->second;
  if (read.offset >= bytes.size()) return std::nullopt;
  const std::size_t end = std::min<std::size_t>(read.offset + read.length, bytes.size());
  const std::size_t size = page_bytes();
  for (std::size_t page = read.offset / size; page * size < end; ++page) {
    if (prefaulted_pages[page]) continue;
    // Prefault the page, so that a disk error fails this call instead of raising SIGBUS later.
    if (::madvise(bytes.data() + page * size, size, kMadvisePopulateRead) != 0) return std::nullopt;
    prefaulted_pages[page] = true;
  }
  return bytes.first(end).subspan(read.offset);
}

void MappedFiles::forget(bitcask::FileId file) {
  const auto mapping = mappings_.extract(file);
  if (mapping && !mapping.mapped().bytes.empty()) {
    ::munmap(mapping.mapped().bytes.data(), mapping.mapped().bytes.size());
  }
}

}  // namespace snowflk::real
