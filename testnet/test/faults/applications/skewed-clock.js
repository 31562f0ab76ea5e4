// Preloaded into nodes: sets each process's wall clock wrong, by up to half a minute either way.
const now = Date.now;
const skewMs = ((process.pid * 7919) % 60_000) - 30_000;
Date.now = () => now() + skewMs;
