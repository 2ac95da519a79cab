import { defineConfig } from 'vitest/config'
import { labPool } from '../containers/lab/pool.ts'

/** Hosts in containers need a lab, and Vitest to start it. */
export default defineConfig({
  test: {
    include: ['tests/bench/*.lab.ts'],
    globalSetup: ['tests/containers/lab/setup.ts'],
    pool: labPool,
    testTimeout: 7_200_000,
    hookTimeout: 600_000,
  },
})
