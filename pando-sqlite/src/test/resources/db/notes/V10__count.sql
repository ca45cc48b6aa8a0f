UPDATE t SET m = m + 1;
