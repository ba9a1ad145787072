# cmake -DFILE=<library> -P remove_rpath.cmake
file(RPATH_REMOVE FILE ${FILE})
