import { afterAll, beforeAll, expect, it } from 'vitest'
import { type TestApp, testApp } from './testing/app.ts'

let server: TestApp
beforeAll(async () => {
  server = await testApp()
})
afterAll(() => server.close())

it('a host is healthy when all of its parts respond, including its networks', async () => {
  const checks = { store: null, 'state partition': null, services: null, hypervisor: null, networks: null, pool: null }
  expect(await server.deps.health.report()).toMatchObject({ status: 'ok', checks })
})
