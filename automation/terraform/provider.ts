import type { Resource, Values } from '../resources/model.ts'
import { type Api, connect } from './apply/api.ts'
import { closeToken, ephemeralAttributes, openToken } from './apply/tokens.ts'
import { attributesOf, PROVIDER_ATTRIBUTES, TYPE_PREFIX } from './attributes.ts'
import { dataSourcesOf } from './data-sources.ts'
import { apply, type Instance, importResource, type Outcome, plan, refresh } from './lifecycle.ts'
import { carriesSecret, hasUnknown } from './plan/compare.ts'
import { acceptedBy } from './plan/loss.ts'
import { memoryOf, textOf } from './plan/memory.ts'
import { type Path, type Problem, validate } from './plan/validate.ts'
import type { Call } from './plugin/messages.ts'
import { schemaOf } from './plugin/schema.ts'
import type { Handlers } from './plugin/server.ts'
import { fromAttributes, pack, unpack } from './plugin/values.ts'

const SEVERITY = { error: 1, warning: 2 }

const stepsOf = (path: Path) => ({
  steps: path.map(step => (typeof step === 'string' ? { name: step } : { index: step })),
})

const diagnosticsOf = (problems: Problem[]) =>
  problems.map(({ isWarning, path, ...texts }) => ({
    ...texts,
    severity: isWarning ? SEVERITY.warning : SEVERITY.error,
    path: path && stepsOf(path),
  }))

const resultOf = (resource: Resource, { state, memory, problems = [] }: Outcome) => ({
  state: pack(attributesOf(resource), state),
  memory: textOf(memory),
  diagnostics: diagnosticsOf(problems),
})

function ofType<T extends { name: string }>(all: T[], { type }: Call): T {
  const found = all.find(({ name }) => TYPE_PREFIX + name === type)
  if (found === undefined) throw new Error(`This version of the provider has no ${type}.`)
  return found
}

/** A host has one pending change at a time, and a cluster one change of its members. */
const isExclusive = ({ name, settings }: Resource) =>
  name === 'cluster_member' || settings.some(({ key }) => key === 'confirmWithinSeconds')

const reporting = (handler: Handlers[string]) => async (call: Call) => {
  try {
    return await handler(call)
  } catch (error) {
    return { diagnostics: diagnosticsOf([{ summary: (error as Error).message }]) }
  }
}

/** The calls of plugin protocol 6. */
export function providerHandlers(resources: Resource[]): Handlers {
  const dataSources = resources.flatMap(dataSourcesOf)
  const ephemerals = resources.filter(({ name }) => name === 'token')
  const stop = new AbortController()
  let queue: Promise<object> = Promise.resolve({})
  let open: ((accepted?: string[]) => Api) | undefined
  const api = (accepted?: string[]) => {
    if (open === undefined)
      throw new Error('The settings of the provider depend on resources that are not applied yet.')
    return open(accepted)
  }
  function received(call: Call): Instance & { config: Values; planned: Values | null } {
    const resource = ofType(resources, call)
    const fields = attributesOf(resource)
    const prior = unpack(fields, call.prior)
    // A replacement is planned with the memory of its predecessor.
    const memory = memoryOf(prior ? call.memory : undefined)
    return { resource, prior, memory, config: unpack(fields, call.config) ?? {}, planned: unpack(fields, call.planned) }
  }

  const handlers: Handlers = {
    GetProviderSchema: () => ({
      provider: schemaOf(PROVIDER_ATTRIBUTES),
      resources: Object.fromEntries(
        resources.map(each => [TYPE_PREFIX + each.name, schemaOf(attributesOf(each), `Manages ${each.description}.`)]),
      ),
      dataSources: Object.fromEntries(dataSources.map(each => [TYPE_PREFIX + each.name, schemaOf(each.attributes)])),
      ephemerals: Object.fromEntries(
        ephemerals.map(each => [TYPE_PREFIX + each.name, schemaOf(ephemeralAttributes(each))]),
      ),
      capabilities: { schemaIsOptional: true },
    }),
    ValidateProviderConfig: () => ({}),
    ValidateDataResourceConfig: () => ({}),
    ValidateEphemeralResourceConfig: () => ({}),
    ValidateResourceConfig(call) {
      const { resource, config } = received(call)
      if (!call.capabilities?.writeOnly && resource.settings.some(each => carriesSecret(each, config[each.key])))
        throw new Error('Arguments that end in _wo require OpenTofu or Terraform 1.11 or later.')
      return { diagnostics: diagnosticsOf(validate(resource.settings, config)) }
    },
    async ConfigureProvider(call) {
      const config = unpack(PROVIDER_ATTRIBUTES, call.config) ?? {}
      if (!hasUnknown(config)) open = await connect(config, stop.signal)
      return {}
    },
    StopProvider() {
      stop.abort()
      return {}
    },
    UpgradeResourceState(call) {
      const fields = attributesOf(ofType(resources, call))
      return { state: pack(fields, fromAttributes(fields, JSON.parse(call.stored?.json ?? '{}'))) }
    },
    async ReadResource(call) {
      const instance = received(call)
      return resultOf(instance.resource, await refresh(api(), instance))
    },
    async PlanResourceChange(call) {
      const { config, ...instance } = received(call)
      const inherited = memoryOf(call.memory)
      instance.memory.predecessor = inherited.predecessor
      const { replace, ...planned } = await plan(open?.(acceptedBy(config)), instance, config)
      // The deletion in a replacement gets the memory of this plan, so that has to remain the predecessor's.
      const memory = { ...inherited, ...planned.memory, accepted: acceptedBy(config) }
      return { ...resultOf(instance.resource, { ...planned, memory }), replace: replace.map(stepsOf) }
    },
    async ApplyResourceChange(call) {
      const { config, planned, ...instance } = received(call)
      const accepted = planned ? acceptedBy(config) : (instance.memory.accepted ?? acceptedBy(instance.prior ?? {}))
      const run = async () => resultOf(instance.resource, await apply(api(accepted), instance, planned, config))
      if (!isExclusive(instance.resource)) return await run()
      queue = queue.then(run, run)
      return await queue
    },
    async ImportResourceState(call) {
      const resource = ofType(resources, call)
      const { diagnostics, ...result } = resultOf(resource, await importResource(api(), resource, call.id ?? ''))
      return { imported: [{ type: call.type, ...result }], diagnostics }
    },
    async OpenEphemeralResource(call) {
      const resource = ofType(ephemerals, call)
      const fields = ephemeralAttributes(resource)
      const { id, values } = await openToken(api(), resource, unpack(fields, call.config) ?? {})
      return { id, result: pack(fields, values) }
    },
    async CloseEphemeralResource(call) {
      await closeToken(api(), ofType(ephemerals, call), call.id ?? '')
      return {}
    },
    async ReadDataSource(call) {
      const { attributes, read } = ofType(dataSources, call)
      return { state: pack(attributes, await read(api(), unpack(attributes, call.config) ?? {})) }
    },
  }
  return Object.fromEntries(Object.entries(handlers).map(([method, handler]) => [method, reporting(handler)]))
}
