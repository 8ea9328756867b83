// A replacement for std::move_only_function, which libc++ does not have yet.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

namespace snowflk::real {

/// Owns a callable that takes `Args`, returns nothing, and need not be copyable.
template <class... Args>
class UniqueFunction {
 public:
  UniqueFunction() = default;
  template <class Callable>
    requires(!std::is_same_v<Callable, UniqueFunction> && std::is_invocable_v<Callable&, Args...>)
  UniqueFunction(Callable callable)  // NOLINT(google-explicit-constructor): like std::function
      : target_(std::make_unique<Holder<Callable>>(std::move(callable))) {}

  explicit operator bool() const { return target_ != nullptr; }
  /// REQUIRES: the function is not empty.
  void operator()(Args... args) { target_->call(std::forward<Args>(args)...); }

 private:
  struct Target {
    Target() = default;
    Target(const Target&) = delete;
    Target& operator=(const Target&) = delete;
    virtual ~Target() = default;
    virtual void call(Args... args) = 0;
  };
  template <class Callable>
  struct Holder final : Target {
    explicit Holder(Callable held) : callable(std::move(held)) {}
    void call(Args... args) override { callable(std::forward<Args>(args)...); }
    Callable callable;
  };

  std::unique_ptr<Target> target_;
};

}  // namespace snowflk::real
