#include "actors/search/search_worker_actor.hpp"

namespace troupe {

search_worker_actor::behavior_type search_worker_behavior(search_worker_pointer self,
                                                          const std::function<void()>& on_thread) {
  on_thread();
  return {
      [self](const lent_search& lent) {
        auto end = lent.runner->run(lent.job);
        send_answer(self, lent.job, end);
        return end;
      },
  };
}

} // namespace troupe
