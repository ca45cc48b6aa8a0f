pando:
  http.listen: ":8080"         # the service's routes, the probes, the metrics and the console, on loopback
