import { defineConfig } from 'vitest/config'
import { labPool } from '../containers/lab/pool.ts'

const HOSTS = process.env.LAB_HOSTS ?? 'containers'

/** Hosts in containers or on User Mode Linux need a lab, and Vitest to start it. */
export default defineConfig({
  test: {
    include: ['tests/bench/*.lab.ts'],
    globalSetup: [`tests/${HOSTS}/lab/setup.ts`],
    pool: labPool,
    testTimeout: 7_200_000,
    hookTimeout: 600_000,
  },
})
