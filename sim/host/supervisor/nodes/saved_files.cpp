#include "sim/host/supervisor/nodes/saved_files.hpp"

#include "sim/engine/state/pack.hpp"

namespace snowflk::supervisor {
namespace {

struct SavedExtent {
  u64 offset = 0;
  std::string bytes;
  SNOWFLK_STATE(offset, bytes);
};

struct SavedFile {
  std::string path;
  mode_t mode = 0;
  std::string link_target;
  u64 size = 0;
  std::vector<SavedExtent> extents{};
  SNOWFLK_STATE(path, mode, link_target, size, extents);
};

struct SavedDisk {
  std::vector<SavedFile> files;
  std::string losses;
  SNOWFLK_STATE(files, losses);
};

}  // namespace

std::string pack_files(Machine& machine) {
  SavedDisk disk;
  machine.files.for_each_private_file([&](const std::string& path, const InodePtr& inode) {
    if (inode->is_outside() || inode->open_device) return;
    disk.files.push_back({path, inode->mode, inode->link_target, inode->size()});
    if (!inode->data) return;
    for (const auto [begin, end] : inode->data->extents()) {
      disk.files.back().extents.push_back({begin, inode->data->cache().read(begin, end - begin)});
    }
  });
  for (const Report& report : machine.hardware.timeline.reports) {
    if (report.kind == Report::Kind::loss) {
      disk.losses += "snowflk: the power cut has lost " + report.text + '\n';
    }
  }
  return disk.files.empty() && disk.losses.empty() ? "" : pack(disk);
}

std::string unpack_files(Machine& machine, std::string_view bytes) {
  if (bytes.empty()) return {};
  const auto disk = unpack<SavedDisk>(bytes);
  FileSystem& files = machine.files;
  for (const SavedFile& file : disk.files) {
    const InodePtr inode = files.make_inode(file.mode, file.path);
    inode->link_target = file.link_target;
    files.link(files.resolve(files.root(), file.path, {false, true}), inode);
    if (inode->data) files.resize(inode, file.size);
    for (const SavedExtent& extent : file.extents) files.write(*inode, extent.offset, extent.bytes);
  }
  files.sync_all();
  return disk.losses;
}

}  // namespace snowflk::supervisor
