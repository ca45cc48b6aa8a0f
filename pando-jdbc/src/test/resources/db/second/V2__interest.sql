UPDATE account SET cents = cents + 1;
