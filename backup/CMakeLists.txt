# troupe::backup: the archive of the continuous backup. troupe::backup_target: opens it as the settings say.

troupe_library(backup FOLDERS . PRECOMPILED values LINKS troupe::storage ${SODIUM_LIBRARY} ${ZSTD_LIBRARY})
troupe_library(backup_target FOLDERS s3 target PRECOMPILED values
  LINKS troupe::backup troupe::config troupe::files troupe::curl absl::strings Boost::url OpenSSL::Crypto ${EXPAT_LIBRARY})
