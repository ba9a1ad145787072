troupe_test(formats_test SOURCES *_test.cpp SUPPORT packed_samples.cpp LINKS troupe::formats)
