import websocket from '@fastify/websocket'
import type { FastifyInstance } from 'fastify'
import { serveCustomerPort } from './access/customer-port/index.ts'
import { auditRoutes, authenticate } from './auth/index.ts'
import { featureRoutes } from './core/api/features.routes.ts'
import type { Api, Routes } from './core/api/http.ts'
import { eventRoutes } from './core/events/index.ts'
import { auditRequests } from './core/http/audit-hook.ts'
import { authenticateRequests } from './core/http/authentication.ts'
import { enforceRetryAfter, limitCallers, limitTasks, noteRefusals } from './core/http/caller-limits.ts'
import { connectionOf, recordConnectionTimes } from './core/http/connections.ts'
import { checkDryRuns } from './core/http/dry-run.ts'
import { acceptEmptyBodies } from './core/http/empty-bodies.ts'
import { handleErrors } from './core/http/errors.ts'
import { forwardedBy, refuseForgedCallers } from './core/http/forwarded.ts'
import { healthRoutes } from './core/http/health.routes.ts'
import { registerIdempotency } from './core/http/idempotency.ts'
import { resolveNames } from './core/http/names.ts'
import { openApiRoutes } from './core/http/openapi.routes.ts'
import { API_HEADERS, SECURITY_HEADERS } from './core/http/security-headers.ts'
import { useSchemas } from './core/http/serializer.ts'
import { createServer } from './core/http/server.ts'
import { serveUi } from './core/http/static-ui.ts'
import { setTls } from './core/http/transport.ts'
import { webSocketUpgrades } from './core/http/upgrades.ts'
import { judgeRequests } from './core/loss/hook.ts'
import { taskRoutes } from './core/tasks/index.ts'
import type { Deps } from './deps.ts'
import type { Feature } from './feature.ts'
import type { KeyPair } from './host/certificate/index.ts'
import { prometheusRoutes } from './monitoring/prometheus/index.ts'
import { nameLookups } from './name-lookups.ts'
import { observeRequests } from './timeline/index.ts'

/** Largest WebSocket message from a console client: keystrokes and pasted text. */
const MAX_CONSOLE_MESSAGE = 1024 * 1024

/** The HTTP application: cross-cutting hooks in order, then the routes of every feature. Only tests leave out `tls`. */
export async function buildApp(deps: Deps, tls?: KeyPair): Promise<FastifyInstance> {
  const { config, core, security } = deps
  const { peers } = deps.features.cluster.service
  const features: Feature[] = Object.values(deps.features)
  const [storage, changes] = [deps.features.storage.service, deps.features.changes.service]
  const [hosts, vms] = [deps.features.hosts.service, deps.features.vms.service]
  const app = createServer(deps.log, tls, security.isTrustedProxy)

  handleErrors(app)
  acceptEmptyBodies(app)
  useSchemas(app, { validateResponses: config.validateResponses })
  // Callback hooks, because a promise for each would cost a noticeable share of a short request.
  app.addHook('onRequest', (request, reply, done) => {
    const isApi = request.url.startsWith('/api/')
    reply.headers(isApi ? API_HEADERS : SECURITY_HEADERS).header('x-request-id', request.id)
    const hsts = security.hstsHeader(request)
    if (hsts !== undefined) reply.header('strict-transport-security', hsts)
    done()
  })
  // Before authentication, which checks whether a request is a WebSocket upgrade.
  const upgrades = webSocketUpgrades(app.server)
  await app.register(websocket, { options: { maxPayload: MAX_CONSOLE_MESSAGE, server: upgrades } })
  recordConnectionTimes(app)
  auditRequests(
    app,
    deps.audit,
    observeRequests(app, deps.features.timeline.service.nameOf, deps.features.vms.service.usersOfVolume),
  )
  serveCustomerPort(app, deps.features.customerPort.service, deps.access.customers)
  refuseForgedCallers(app)
  peers.exchangeRevisions(app)
  deps.features.sites.attach(app, upgrades, deps.audit)
  authenticateRequests(app, {
    identify: ({ raw, headers }) => {
      const member = forwardedBy(raw)
      if (member !== undefined) return { principal: member.principal, alive: member.isOpen }
      const visitor = deps.features.sites.identify(raw.socket)
      if (visitor !== undefined) return visitor
      const credentials = { headers, connection: connectionOf(raw) }
      return authenticate(credentials, deps.sessions, deps.tokens, deps.auth.mustEnrol, deps.directory)
    },
    admit: deps.access.checks.admit,
    setupDone: deps.auth.setupDone,
    allowedOrigins: config.allowedOrigins,
  })
  noteRefusals(app, deps.refusals)
  enforceRetryAfter(app)
  // Injected requests have no connection.
  if (tls !== undefined) limitCallers(app)
  checkDryRuns(app)
  judgeRequests(app, deps.features.protections.service)
  resolveNames(app, nameLookups(deps))
  deps.access.checks.beforeForwarding(app)
  const holdings = {
    tasks: core.tasks.get,
    changes: changes.get,
    uploads: storage.uploads.get,
    exports: storage.exports.get,
    'file-restores': deps.features.backups.service.fileRestores.get,
  }
  const withoutHost = Object.assign({}, ...features.map(feature => feature.withoutHost))
  const own = { hosts: hosts.list, vms: vms.views, pools: storage.pools.list }
  peers.forward(app, { holdings, withoutHost, own })
  peers.serve({ ready: () => app.ready(), routing: (request, response) => app.routing(request, response), upgrades })
  deps.access.checks.afterForwarding(app)
  limitTasks(app, core.tasks.mayStart, deps.admitTask)
  registerIdempotency(app, deps.hostDb)

  let pair = tls
  const applyTls = () => pair && setTls(app, pair, security.current().modernCiphersOnly)
  if (security.current().modernCiphersOnly) applyTls()
  security.onChange(applyTls)
  deps.certificate.onChange(next => {
    pair = next
    applyTls()
    core.events.resource('settings', 'certificate', 'updated')
  })

  const routes: Routes[] = [
    featureRoutes(deps.version, deps.core.level),
    openApiRoutes(),
    ...deps.authRoutes,
    auditRoutes(deps.audit, core.hostId),
    taskRoutes(core.tasks),
    eventRoutes(core.events, { hold: peers.hold }),
    ...features.flatMap(feature => feature.routes),
  ]
  const typed = (register: Routes) => async (instance: FastifyInstance) => {
    // fastify's type does not know that the schemas are zod's.
    await register(instance as unknown as Api)
  }
  for (const register of routes) await app.register(typed(register), { prefix: '/api/v1' })
  await app.register(typed(healthRoutes(deps.health.summary)))
  await app.register(typed(prometheusRoutes(deps.features.prometheus.service.text)))
  if (config.uiDir !== null) await serveUi(app, config.uiDir)
  return app
}
