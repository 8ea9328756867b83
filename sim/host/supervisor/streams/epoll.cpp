#include "sim/host/supervisor/streams/epoll.hpp"

#include <algorithm>

namespace snowflk::supervisor {

bool Epoll::Item::on_change(u32 events) {
  if ((events & wanted.events) == 0) return true;
  if (!std::exchange(is_queued, true)) epoll->queue_.push_back(weak_from_this());
  epoll->waiters().notify(kReadable);
  return true;
}

u32 Epoll::Item::ready_events() const {
  const FilePtr open = file.lock();
  return open ? open->events() & wanted.events : 0;
}

bool Epoll::watches(const File& file) const {
  return this == &file || std::ranges::any_of(items_, [&](const auto& entry) {
           const auto inner = std::dynamic_pointer_cast<Epoll>(entry.second->file.lock());
           return inner && inner->watches(file);
         });
}

void Epoll::control(int operation, int descriptor, const FilePtr& file, epoll_event wanted) {
  require(file->is_pollable, EPERM);
  require(file.get() != this, EINVAL);
  require(operation == EPOLL_CTL_ADD || operation == EPOLL_CTL_MOD || operation == EPOLL_CTL_DEL,
          EINVAL);
  require(operation != EPOLL_CTL_MOD || (wanted.events & EPOLLEXCLUSIVE) == 0, EINVAL);
  auto [entry, end] = items_.equal_range(descriptor);
  while (entry != end && entry->second->file.lock() != file) {
    entry = entry->second->file.expired() ? items_.erase(entry) : std::next(entry);
  }
  if (operation == EPOLL_CTL_ADD) {
    require(entry == end, EEXIST);
    const auto* const inner = dynamic_cast<const Epoll*>(file.get());
    require(inner == nullptr || !inner->watches(*this), ELOOP);
    entry = items_.emplace(descriptor, std::make_shared<Item>());
    entry->second->epoll = this;
    entry->second->file = file;
    file->waiters().add(entry->second);
  } else {
    require(entry != end, ENOENT);
  }
  if (operation == EPOLL_CTL_DEL) return static_cast<void>(items_.erase(entry));
  Item& item = *entry->second;
  item.wanted = wanted;
  item.wanted.events |= EPOLLERR | EPOLLHUP;
  item.on_change(item.ready_events());
}

std::vector<epoll_event> Epoll::take_ready(std::size_t count_max) {
  std::vector<epoll_event> ready;
  for (std::size_t left = queue_.size(); left > 0 && ready.size() < count_max; --left) {
    const auto item = queue_.front().lock();
    queue_.pop_front();
    if (!item) continue;
    const u32 events = item->ready_events();
    if (events != 0) ready.push_back({events, item->wanted.data});
    item->is_queued = events != 0 && (item->wanted.events & (EPOLLET | EPOLLONESHOT)) == 0;
    if (item->is_queued) queue_.push_back(item);
    if (events != 0 && (item->wanted.events & EPOLLONESHOT) != 0) item->wanted.events = 0;
  }
  return ready;
}

u32 Epoll::events() {
  const bool is_ready = std::ranges::any_of(queue_, [](const auto& entry) {
    const auto item = entry.lock();
    return item && item->ready_events() != 0;
  });
  return is_ready ? kReadable : 0;
}

std::string Epoll::describe() const {
  constexpr int kItemsShown = 6;
  std::string text;
  int count = 0;
  for (const auto& [descriptor, item] : items_) {
    const FilePtr file = item->file.lock();
    if (file && ++count <= kItemsShown) text += (count == 1 ? "" : ", ") + file->describe();
  }
  if (count > kItemsShown) text += " and " + std::to_string(count - kItemsShown) + " more";
  return count == 0 ? "an empty epoll set" : text;
}

}  // namespace snowflk::supervisor
