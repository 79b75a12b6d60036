dwcp_component(pba
  SOURCES autoregressive.cpp bins.cpp course.cpp forecast.cpp holt.cpp inputs.cpp interval.cpp load_forecast.cpp migration_forecast.cpp mixture.cpp network.cpp outlook.cpp
    path_forecast.cpp running_median.cpp series_forecast.cpp shares.cpp transfer_rate.cpp usual_network.cpp
  PUBLIC dwcp::base dwcp::mode)
