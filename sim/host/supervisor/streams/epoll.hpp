// An epoll instance. Like Linux, it keeps a queue of the items that may be ready.
#pragma once

#include <sys/epoll.h>

#include <deque>
#include <map>
#include <vector>

#include "sim/host/supervisor/base/file.hpp"

namespace snowflk::supervisor {

class Epoll final : public File {
 public:
  Epoll() : File(0) {}

  /// `operation` is EPOLL_CTL_ADD and so on. Throws its errors.
  void control(int operation, int descriptor, const FilePtr& file, epoll_event wanted);
  std::vector<epoll_event> take_ready(std::size_t count_max);

  u32 events() override;
  [[nodiscard]] std::string describe() const override;

 private:
  /// An item lasts as long as its open file, even if its descriptor is closed.
  struct Item final : Waiter, std::enable_shared_from_this<Item> {
    bool on_change(u32 events) override;
    [[nodiscard]] u32 ready_events() const;

    Epoll* epoll = nullptr;
    std::weak_ptr<File> file;
    epoll_event wanted{};
    bool is_queued = false;
  };

  [[nodiscard]] bool watches(const File& file) const;

  std::multimap<int, std::shared_ptr<Item>> items_;  // by descriptor
  std::deque<std::weak_ptr<Item>> queue_;
};

}  // namespace snowflk::supervisor
