#include "storage/state/operations/operations.hpp"

namespace troupe::storage {

put_embedding_result apply_operation(write_transaction& txn, put_embedding_operation& op) {
  return {txn.put_embedding(op)};
}

} // namespace troupe::storage
