import { mkdir } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { Logger } from 'pino'
import { type Access, openAccess } from './access/index.ts'
import type { AuditRecord } from './auth/auth.schema.ts'
import { confirmingCaller } from './auth/caller.ts'
import type { Directory } from './auth/directory.port.ts'
import {
  type AuditStore,
  type AuthService,
  auditStore,
  createThrottle,
  installerSeed,
  newSetupCode,
  openAuth,
  type SecurityService,
  type SessionStore,
  setupCodeFile,
  type TokenStore,
  type UserService,
} from './auth/index.ts'
import type { SetupPort } from './auth/setup.port.ts'
import { userRestorer } from './auth/user.restore.ts'
import { earlyContact, followRoles, openLevels, openLocalMember, voterOf } from './cluster/index.ts'
import type { Config } from './config.ts'
import type { Routes } from './core/api/http.ts'
import type { Core } from './core/api/ports.ts'
import { createEventHub, type NumberedEventHub } from './core/events/index.ts'
import { checkStore } from './core/kinds/raw-records.ts'
import { SUPPORTED_LEVEL } from './core/level/level.rules.ts'
import { startServices } from './core/lib/start-services.ts'
import { stopInOrder } from './core/lib/stop-in-order.ts'
import { version } from './core/lib/version.ts'
import { openMetricsArchive } from './core/metrics/archive.ts'
import { parsers } from './core/parsers/index.ts'
import { encryptedStore } from './core/secrets/encrypted-store.ts'
import { openHostKeyring } from './core/secrets/host-keyring.ts'
import { createRefusals, type Refusals } from './core/shares/refusals.ts'
import { asOwnGroup, type ConsumerNamed } from './core/shares/share.rules.ts'
import type { Writer } from './core/shares/writes.rules.ts'
import { shareWrites } from './core/shares/writes.ts'
import { openRetentionClock } from './core/state/clock.ts'
import { repairStateFiles } from './core/state/files.ts'
import { checkSpace } from './core/state/space.ts'
import type { SqlDatabase } from './core/store/database.ts'
import { type ExchangeableStore, exchangeableStore } from './core/store/exchangeable.ts'
import { openHostDatabase } from './core/store/host-database.ts'
import { openSqliteStore } from './core/store/sqlite.ts'
import { createTaskRunner, type TaskRunner } from './core/tasks/index.ts'
import { createWorkers } from './core/workers/runner.ts'
import type { Feature, FeatureContext } from './feature.ts'
import { createFeatures, type Features } from './features.ts'
import { heldResources } from './held-resources.ts'
import type { CertificateStore, Challenges } from './host/certificate/index.ts'
import { createHealth, type Health } from './host/health/index.ts'
import { createLinuxHostDriver } from './host/overview/index.ts'
import { createSimulation } from './sim.ts'
import { spaceOf } from './system/files/files.ts'
import type { RequestDetails } from './timeline/index.ts'
import { reachFloor } from './upgrade/index.ts'

/** Milliseconds that running tasks get to end when the service stops. */
const TASK_GRACE_MS = 10_000
const SAVE_CLOCK_MS = 3_600_000

/** All parts of the service, connected, with real or simulated drivers. */
export interface Deps {
  config: Config
  version: string
  log: Logger
  core: Core & { store: ExchangeableStore; tasks: TaskRunner; events: NumberedEventHub }
  hostDb: SqlDatabase
  features: Features
  auth: AuthService
  users: UserService
  security: SecurityService
  directory: Directory
  access: Access
  authRoutes: Routes[]
  sessions: SessionStore
  tokens: TokenStore
  audit: AuditStore<RequestDetails>
  certificate: CertificateStore
  /** What plain HTTP serves to an ACME server. */
  challenges: Challenges
  health: Health
  refusals: Refusals
  /** Throws when the store has no room for a task of this caller. */
  admitTask(writer: Writer): Promise<void>
  /** The code on the console; undefined when the setup is done. */
  setupCode(): string | undefined
  /** Name of the host that this service runs on. */
  hostName(): string
  /** Starts the features; resolves after one attempt each. */
  start(): Promise<void>
  close(): Promise<void>
}

/** Opens the databases, converts older data, and builds everything; nothing runs yet. */
export async function createDeps(config: Config, log: Logger, untilNetwork?: () => Promise<unknown>): Promise<Deps> {
  await mkdir(config.stateDir, { recursive: true, mode: 0o700 })
  repairStateFiles(config.stateDir, log)
  const hostKeyring = await openHostKeyring(join(config.stateDir, 'secrets.key'))
  const hostStore = encryptedStore(openSqliteStore(join(config.stateDir, 'state.db')), hostKeyring)
  const closing = new AbortController()
  const refusals = createRefusals()
  const { store, admitTask } = shareWrites(exchangeableStore(hostStore), {
    fullness: (): number => local.current?.store.fullness() ?? 0,
    space: () => spaceOf(config.stateDir),
    refusals,
    signal: closing.signal,
    log,
  })
  const events = createEventHub()
  const workers = createWorkers(events, log)
  const sim = config.mode === 'sim' ? createSimulation(config, version, store) : undefined
  const hostDriver = sim?.hosts ?? createLinuxHostDriver({ ...config, version })
  const hosts = await hostDriver.hosts()
  const self = hosts[0]
  if (self === undefined) throw new Error('the host driver knows no host')
  const local = await openLocalMember({ ...voterOf(config), hostId: self.id, store, hostStore, log })
  const owns = ({ hostId }: { hostId: string }) => hosts.some(host => host.id === hostId)
  /** The name that was set is known once the features exist. */
  let givenName = (): string => ''
  const hostName = (): string => givenName() || self.name || hostname()
  const levels = await openLevels({
    store,
    hostStore,
    hostId: self.id,
    local,
    hostName,
    onChange() {
      for (const kind of ['members', 'hosts']) events.resource(kind, self.id, 'updated')
    },
    log,
    signal: closing.signal,
  })
  const contact = async () => {
    await untilNetwork?.()
    const { listen, cluster } = config
    const own = { name: self.name, addresses: [], port: listen.port, ports: cluster.ports }
    return await earlyContact(local, { ...own, version, level: SUPPORTED_LEVEL }, workers)
  }
  await reachFloor({
    hostId: self.id,
    stateDir: config.stateDir,
    store,
    levels,
    log,
    contact: local.current && contact,
  })
  const hostDb = openHostDatabase(join(config.stateDir, 'host.db'))
  const clock = await openRetentionClock(join(config.stateDir, 'clock.json'), hostDb)
  const trustedNow = () => clock.trusted(Date.now())
  const metrics = openMetricsArchive(join(config.stateDir, 'metrics.db'), log, trustedNow)
  /** Users and projects are opened last. */
  let consumers: ConsumerNamed = asOwnGroup
  const consumerNamed: ConsumerNamed = name => consumers(name)
  const tasks = createTaskRunner(hostDb, events, log, { consumerNamed, trustedNow })
  const roles = await followRoles(store, { hostId: self.id, signal: closing.signal, log })
  const core = {
    store,
    hostStore,
    level: levels,
    roles,
    tasks,
    workers,
    events,
    parsers,
    log,
    metrics,
    clock,
    hostId: self.id,
    owns,
  }
  const throttle = createThrottle()
  const codeFile = setupCodeFile(join(config.stateDir, 'setup-code'))
  let setupCode: string | undefined
  const setupDone = async () => {
    setupCode = undefined
    await codeFile.remove()
  }
  const setup: SetupPort = {
    code: () => setupCode,
    newCode: newSetupCode,
    attempt: (address, isRight) => throttle.attempt(address, isRight, true),
    async joined() {
      auth.endSessions()
      await setupDone()
    },
  }
  const context: FeatureContext = {
    core,
    hostDb,
    config,
    version,
    sim,
    hostName,
    local,
    hostKeyring,
    levels,
    roles,
    setup,
    consumerNamed,
    reachedLimits: refusals.reached,
    accessRestorers: () => ({ restorers: [userRestorer(users), ...access.restorers], systemSettings }),
    accounts: () => ({ isAllowed: access.isAllowed, confirm: confirmingCaller(auth), audit: audit.record }),
    samlStatus: () => samlStatus(),
    health: async () => await health.report(),
  }
  const features = await createFeatures(context, hostDriver)
  givenName = () => features.hosts.service.hostName(core.hostId)
  const all: Feature[] = Object.values(features)

  const {
    accounts,
    auth,
    users,
    sessions,
    tokens,
    directory,
    routes,
    systemSettings,
    security,
    samlStatus,
    startAuth,
  } = await openAuth({
    core,
    hostDb,
    throttle,
    signal: closing.signal,
    version,
    hostName,
    setHostName: name => features.hosts.service.setHostName(name),
    setupCode: setup.code,
    setupDone,
    proxies: features.proxy.service,
    isSelfSigned: () => features.certificate.store.describe().selfSigned,
    permissionsOf: name => access.permissionsOf(name),
    revokeGrants: name => access.revokeGrants(name),
  })
  const access: Access = await openAccess({
    core,
    directory,
    signal: closing.signal,
    held: heldResources(core, features),
  })
  consumers = access.consumerNamed
  const seed = await installerSeed(join(config.stateDir, 'seed.json'), log)
  await seed.applyPassword(accounts, sessions)
  setupCode = (await accounts.exists()) ? undefined : await codeFile.readOrCreate()

  const background = Object.fromEntries(all.flatMap(({ background = {} }) => Object.entries(background)))
  const services = startServices(background, core)
  const checks = {
    store: async () => await checkStore(store),
    'state partition': () => checkSpace(config.stateDir),
    services: async () => services.check(),
    ...Object.fromEntries(all.flatMap(({ checks = {} }) => Object.entries(checks))),
  }
  const health = createHealth(version, checks, {
    workers: workers.states,
    onChange(check, err) {
      if (err === null) log.info({ check }, 'health check recovered')
      else log.warn({ check, err }, 'health check failed')
    },
  })
  /** The journal is what reaches a remote syslog server. */
  const logAuditRecord = (record: AuditRecord, details: RequestDetails | undefined) =>
    log.info({ audit: { ...record, objects: details?.objects } }, 'audit')
  const audit: Deps['audit'] = auditStore(
    hostDb,
    Date.now,
    { consumerNamed, written: logAuditRecord },
    features.timeline.service.record,
  )
  return {
    config,
    version,
    log,
    core,
    hostDb,
    features,
    auth,
    users,
    security,
    directory,
    access,
    authRoutes: [...routes, ...access.routes],
    sessions,
    tokens,
    audit,
    certificate: features.certificate.store,
    challenges: features.certificate.challenges,
    health,
    refusals,
    admitTask,
    setupCode: setup.code,
    hostName,
    async start() {
      workers
        .group()
        .add('retention-clock', { title: 'Saving the time', everyMs: SAVE_CLOCK_MS, atOnce: true, run: clock.save })
      await sim?.seedStorage(core)
      await services.start()
      levels.onChange(startAuth({ deedsOf: features.timeline.service.deedsOf, record: audit.record }))
      await seed.finish(name => features.hosts.service.setHostName(name))
    },
    async close() {
      await tasks.close(TASK_GRACE_MS)
      await services.close()
      closing.abort()
      await stopInOrder({ workers: workers.close, clock: clock.save }, log)
      await store.close()
      await hostStore.close()
      metrics.close()
      hostDb.close()
    },
  }
}
