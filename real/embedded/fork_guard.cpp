#include "real/embedded/fork_guard.hpp"

#include <sys/mman.h>

#include <atomic>

#include "real/embedded/background_task.hpp"
#include "real/os/fd.hpp"
#include "snowflk/bitcask.hpp"

namespace snowflk::real {
namespace {

constexpr const char* kClaimedText =
    "after a fork(), another process has continued with the store: use it only there, or close it "
    "in both and open it again";

}  // namespace

ForkGuard::ForkGuard() : fork_count_at_claim_(fork_count()) {
  void* const page = ::mmap(nullptr, sizeof *shared_claim_count_, PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED) throw BitcaskError{system_failure("map a page of memory").text};
  shared_claim_count_ = static_cast<u64*>(page);  // A new page holds zeros.
}

ForkGuard::~ForkGuard() { ::munmap(shared_claim_count_, sizeof *shared_claim_count_); }

void ForkGuard::check() const {
  if (std::atomic_ref{*shared_claim_count_} != claim_count_) throw BitcaskError{kClaimedText};
}

void ForkGuard::claim() {
  const u64 forks = fork_count();
  if (forks == fork_count_at_claim_) return;
  u64 expected = claim_count_;
  if (!std::atomic_ref{*shared_claim_count_}.compare_exchange_strong(expected, claim_count_ + 1)) {
    throw BitcaskError{kClaimedText};
  }
  claim_count_ += 1;
  fork_count_at_claim_ = forks;
}

bool ForkGuard::is_claimed() const { return fork_count_at_claim_ == fork_count(); }

}  // namespace snowflk::real
