// An owning pointer with value semantics, for a class hierarchy with a virtual clone().
#pragma once

#include <memory>

namespace snowflk::sim {

/// Base class for interfaces. The protected copy constructor prevents slicing.
class Polymorphic {
 public:
  Polymorphic& operator=(const Polymorphic&) = delete;
  virtual ~Polymorphic() = default;

 protected:
  Polymorphic() = default;
  Polymorphic(const Polymorphic&) = default;
};

/// The one object of a class without state.
template <class T>
const T* instance_of() {
  static const T kInstance{};
  return &kInstance;
}

template <class T>
class Cloned {
 public:
  explicit Cloned(std::unique_ptr<T> value) : value_(std::move(value)) {}
  Cloned(const Cloned& other) : value_(other.value_ ? other->clone() : nullptr) {}
  Cloned(Cloned&&) noexcept = default;
  Cloned& operator=(const Cloned& other) {
    if (this != &other) *this = Cloned{other};
    return *this;
  }
  Cloned& operator=(Cloned&&) noexcept = default;
  ~Cloned() = default;

  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return value_.get(); }
  const T* operator->() const { return value_.get(); }

  [[nodiscard]] T* get() { return value_.get(); }
  [[nodiscard]] const T* get() const { return value_.get(); }
  /// Exposes the pointee to state hashing and dumps (sim/engine/state/walk.hpp).
  void walk(auto& visitor) const { value_->walk(visitor); }

 private:
  std::unique_ptr<T> value_;
};

}  // namespace snowflk::sim
