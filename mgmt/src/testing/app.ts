import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FastifyInstance, InjectOptions, LightMyRequestResponse } from 'fastify'
import { pino } from 'pino'
import { buildApp } from '../app.ts'
import { readConfig } from '../config.ts'
import type { Role } from '../core/api/permissions.ts'
import { createDeps, type Deps } from '../deps.ts'
import type { Feature, FeatureContext } from '../feature.ts'
import { simDefaults } from '../sim-defaults.ts'
import type { ClusterPorts } from './ports.ts'

export const TEST_PASSWORD = 'correct horse battery staple'

/** The whole application on simulated drivers, without a port: requests are injected. */
export interface TestApp {
  app: FastifyInstance
  deps: Deps
  /** Completes the setup and returns the headers of the administrator's session. */
  logIn(): Promise<{ cookie: string; 'x-csrf-token': string }>
  /** Headers with an API token for this role. */
  token(role: Role): Promise<{ authorization: string }>
  /** Sends a request, with a JSON body if there is one. */
  send(
    method: NonNullable<InjectOptions['method']>,
    url: string,
    headers?: object,
    payload?: object,
  ): Promise<LightMyRequestResponse>
  close(): Promise<void>
}

export interface TestAppOptions {
  /** Initial number of virtual machines. */
  seed?: number
  /** The host runs a live system. */
  live?: boolean
  /** With TLS and HTTP/2, for tests over real sockets. */
  tls?: boolean
  /** Data directory, which can be reused; by default a temporary one. */
  directory?: string
  /** Validates responses; only measurements disable it. */
  validateResponses?: boolean
  /** Simulates one host of this name instead of three. */
  host?: string
  /** Simulated pools and hypervisors take no time. */
  instant?: boolean
  /** How long a simulated host takes to reboot. */
  rebootMs?: number
  /** Listens on these ports of the loopback interface, with TLS, and finds etcd in `tools`. */
  listen?: { port: number; ports: ClusterPorts; tools: string }
  /** Features beside those of `features.ts`, without background work. */
  features?: (context: Pick<FeatureContext, 'core'>) => Record<string, Feature>
  /** Called before the application is ready, to add routes. */
  prepare?: (app: FastifyInstance, deps: Deps) => unknown
}

/** Builds and starts the application. */
export async function testApp(options: TestAppOptions = {}): Promise<TestApp> {
  const { seed = 0, live = false, tls = false, validateResponses = true, host, rebootMs, listen, prepare } = options
  const directory = options.directory ?? (await mkdtemp(join(tmpdir(), 'lqx-app-')))
  const defaults = simDefaults({ state: directory, seed: String(seed), ...(listen && { port: String(listen.port) }) })
  // A built UI or key in the checkout must not affect tests.
  const settings = { ...defaults, validateResponses, uiDir: null, updateKeyFile: join(directory, 'update.pub') }
  const config = await readConfig(undefined, {
    ...settings,
    sim: {
      ...defaults.sim,
      live,
      instant: options.instant ?? false,
      ...(host && { hosts: [host] }),
      ...(rebootMs && { rebootMs }),
    },
    cluster: { ...defaults.cluster, ...(listen && { ports: listen.ports, tools: listen.tools }) },
  })
  const deps = await createDeps(config, pino({ level: process.env.LOG_LEVEL ?? 'silent' }))
  Object.assign(deps.features, options.features?.(deps))
  const pair = await deps.certificate.load()
  const app = await buildApp(deps, tls || listen !== undefined ? pair : undefined)
  await prepare?.(app, deps)
  await deps.start()
  await app.ready()
  if (listen !== undefined) await app.listen({ host: '127.0.0.1', port: listen.port })

  const send: TestApp['send'] = (method, url, headers = {}, payload) =>
    app.inject({ method, url, headers: { ...headers }, ...(payload === undefined ? {} : { payload }) })

  const secrets = new Map<Role, string>()
  return {
    app,
    deps,
    send,
    async logIn() {
      const body = { setupCode: deps.setupCode() ?? '', password: TEST_PASSWORD, hostName: host ?? 'alpha' }
      const response = await send('POST', '/api/v1/setup', {}, body)
      const cookie = String(response.headers['set-cookie']).split(';', 1)[0] ?? ''
      return { cookie, 'x-csrf-token': response.json().csrfToken }
    },
    async token(role) {
      const made =
        secrets.get(role) ?? (await deps.tokens.create({ name: `test-${role}`, role, expiresInDays: null })).secret
      secrets.set(role, made)
      return { authorization: `Bearer ${made}` }
    },
    async close() {
      await app.close()
      await deps.close()
      if (options.directory === undefined) await rm(directory, { recursive: true })
    },
  }
}
