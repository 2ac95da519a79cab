import { defineConfig } from 'vitest/config'

/** For Vitest inside a host, where the repository is read-only. */
export default defineConfig({
  cacheDir: '/tmp/vite',
  test: {
    include: ['mgmt/src/**/*.host.test.ts'],
    cache: false,
    fsModuleCache: false,
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 30_000 } },
  },
})
