// Preloaded into real servers: the machine seems to have eight cores, so that a node arranges its threads as
// it does on a large one.

extern "C" __attribute__((visibility("default"))) int get_nprocs() noexcept {
  return 8;
}
