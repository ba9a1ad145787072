# Use ccache and the mold linker when they are installed.
find_program(TROUPE_CCACHE ccache)
if(TROUPE_CCACHE)
  # ccache cannot tell that a script named c++ starts GCC, and would tie precompiled headers to the times of their files.
  set(compiler_type auto)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(compiler_type gcc)
  endif()
  # A precompiled header contains a timestamp; without this sloppiness ccache never hits for files that use
  # one. Paths are hashed relative to the checkout, so that a fresh clone reuses what another one has
  # compiled. Huge pages make the compiler faster.
  set(launcher ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
               CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_MAXSIZE=5G CCACHE_COMPILERTYPE=${compiler_type}
               GLIBC_TUNABLES=glibc.malloc.hugetlb=1 sh ${CMAKE_CURRENT_LIST_DIR}/compile.sh ${TROUPE_CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${launcher})
  set(CMAKE_CXX_COMPILER_LAUNCHER ${launcher})
endif()
# A unity build includes sources by their absolute paths, which must reach neither assertions nor the cache's keys.
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
# By default g++ collects its garbage from 128 MiB on, which most translation units pass several times.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1048576>)
find_program(TROUPE_MOLD mold)
if(TROUPE_MOLD AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)
endif()

# The loader looks for each symbol in one library after the other, so unused ones slow down every start.
add_link_options(LINKER:--as-needed)

# Without these, libstdc++ waits until a time of day, so setting the clock back prolongs every timed wait. A GCC that
# was built for an old C library, as conda-forge's is, leaves them undefined. Every supported glibc has the functions.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1 _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK=1
                        _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK=1)

# GCC's runtime libraries are newer than the system's, and may be where the loader does not look.
foreach(library libstdc++.so.6 libgcc_s.so.1 libasan.so)
  find_file(path_of_${library} ${library} PATHS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES}
            NO_CACHE NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
  if(path_of_${library})
    file(REAL_PATH ${path_of_${library}} path_of_${library})
    cmake_path(GET path_of_${library} PARENT_PATH directory)
    list(APPEND CMAKE_BUILD_RPATH ${directory})
  endif()
endforeach()

# Nodes of both architectures form one cluster, so bytes and floating-point numbers must behave as on x86-64.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
  add_compile_options(-fsigned-char -ffp-contract=off)
endif()

if(NOT TROUPE_SANITIZE STREQUAL "")
  add_compile_options(-fsanitize=${TROUPE_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${TROUPE_SANITIZE})
  add_compile_definitions(TROUPE_SANITIZED $<$<BOOL:${TROUPE_PURE_ONLY}>:_GLIBCXX_ASSERTIONS>)
endif()

# Most of the code that clang instruments and inlines is the libraries' templates. In these, the assertions of
# libstdc++ and the address sanitizer stand in for the checks of pointers, and that halves the optimiser's work.
# Spans and their iterators keep the checks, because a span over raw bytes can be misaligned.
if(TROUPE_SANITIZE MATCHES address AND TROUPE_PURE_ONLY AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  file(CONFIGURE OUTPUT unchecked_pointers.txt CONTENT [=[
[{null,alignment,object-size,pointer-overflow,vptr,function}]
src:*/include/c++/*
src:/usr/include/*
src:*/include/c++/{span,bits/stl_iterator.h}=sanitize
]=])
  # ccache 4.7 hashes the file only under this older name of -fsanitize-ignorelist.
  add_compile_options(-fsanitize-blacklist=unchecked_pointers.txt -mllvm=-inline-threshold=25)
endif()

# libFuzzer needs coverage instrumentation in every file; only fuzz targets are linked with its main().
if(TROUPE_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
