import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { decode, ExtData, encode } from '@msgpack/msgpack'
import { build } from 'esbuild'
import { resourcesOf } from '../../../automation/resources/derive.ts'
import { isAbsent, isValues, type Values, valuesOf } from '../../../automation/resources/model.ts'
import type { Handlers } from '../../../automation/terraform/plugin/server.ts'
import { providerHandlers } from '../../../automation/terraform/provider.ts'
import document from '../../../mgmt/openapi.json' with { type: 'json' }
import { inRepo } from '../paths.ts'
import { extractRelease, type Release } from '../releases.ts'
import type { Environment } from './workspace.ts'

/** Calls the provider as Terraform does for one resource, and checks its plans and results as Terraform would. */

export const KNOWN_AFTER_APPLY = new ExtData(0, Uint8Array.of(0))

export type Replacement = 'replace' | 'taint'

export interface Planned {
  action: 'none' | 'create' | 'update' | 'replace' | 'refused'
  errors: string[]
  warnings: string[]
  before: Values
  /** Values that are only known after the apply are undefined. */
  after: Values
  /** Returns the warnings, and throws the errors. */
  apply(): Promise<string[]>
}

interface Attribute {
  name: string
  computed?: boolean
  writeOnly?: boolean
  nested?: { attributes: Attribute[] }
}

interface Result {
  state: Values | null
  memory: string | undefined
  replaces: boolean
  errors: string[]
  warnings: string[]
}

export const currentProvider = (): Handlers => providerHandlers(resourcesOf(document))

export async function releasedProvider(release: Release): Promise<Handlers> {
  // Inside the repository, where esbuild finds the packages.
  mkdirSync(inRepo('build/services'), { recursive: true })
  const directory = mkdtempSync(inRepo('build/services/provider-'))
  try {
    extractRelease(release, ['automation', 'mgmt/openapi.json', 'mgmt/src/core/api', 'mgmt/src/storage'], directory)
    const contents = `import document from './mgmt/openapi.json'
      import { resourcesOf } from './automation/resources/derive.ts'
      import { providerHandlers } from './automation/terraform/provider.ts'
      export const handlers = providerHandlers(resourcesOf(document))`
    const outfile = join(directory, 'provider.mjs')
    const stdin = { contents, resolveDir: directory }
    await build({ stdin, outfile, bundle: true, platform: 'node', format: 'esm', packages: 'external' })
    return (await import(outfile)).handlers
  } finally {
    rmSync(directory, { recursive: true })
  }
}

function known(value: unknown): unknown {
  if (value instanceof ExtData) return undefined
  if (Array.isArray(value)) return value.map(known)
  return isValues(value) ? Object.fromEntries(Object.entries(value).map(([key, each]) => [key, known(each)])) : value
}

/** Throws unless `actual` has every value that `planned` knows. */
function assertAsPlanned(planned: unknown, actual: unknown, path = ''): void {
  if (planned instanceof ExtData) return
  if (typeof planned === 'object' && planned && typeof actual === 'object' && actual) {
    for (const key of new Set([...Object.keys(planned), ...Object.keys(actual)]))
      assertAsPlanned(Reflect.get(planned, key), Reflect.get(actual, key), `${path}.${key}`)
  } else if (planned !== actual)
    throw new Error(`${path} was planned as ${JSON.stringify(planned)}, but is ${JSON.stringify(actual)}`)
}

/** Throws unless each planned value is the configured one, the prior one, or one that the provider may choose. */
function assertValid(attributes: Attribute[], prior: unknown, config: unknown, planned: unknown): void {
  for (const { name, computed, writeOnly, nested } of attributes) {
    const before = valuesOf(prior)[name] ?? null
    const given = valuesOf(config)[name] ?? null
    const value = valuesOf(planned)[name] ?? null
    if (writeOnly || isDeepStrictEqual(value, given) || (given === null && computed)) continue
    if (given !== null && before !== null && isDeepStrictEqual(value, before)) continue
    const items = [given].flat()
    if (!nested || given === null || value === null || items.length !== [value].flat().length)
      throw new Error(`${name} is planned as ${JSON.stringify(value)}, but configured as ${JSON.stringify(given)}`)
    for (const [at, item] of items.entries())
      assertValid(nested.attributes, [before].flat()[at], item, [value].flat()[at])
  }
}

export class ProtocolClient {
  state: Values | null = null
  private memory: string | undefined
  private handlers: Handlers = {}
  private attributes: Attribute[] = []
  private readonly type: string

  constructor(type: string) {
    this.type = `limiquantix_${type}`
  }

  /** Continues with another provider, which upgrades the state. */
  async use(handlers: Handlers, env: Environment): Promise<this> {
    this.handlers = handlers
    const schema = valuesOf(await handlers.GetProviderSchema?.({}))
    this.attributes = valuesOf(valuesOf(valuesOf(schema.resources)[this.type]).block).attributes as Attribute[]
    const config = { url: env.LQX_URL, token: env.LQX_TOKEN, fingerprint: env.LQX_FINGERPRINT }
    await this.required('ConfigureProvider', { config })
    if (this.state === null) return this
    this.state = (
      await this.required('UpgradeResourceState', {}, { stored: { json: JSON.stringify(this.state) } })
    ).state
    return this
  }

  private async call(method: string, values: Values, more: object = {}): Promise<Result> {
    const packed = Object.entries(values).map(([key, value]) => [
      key,
      { packed: encode(value, { ignoreUndefined: true }) },
    ])
    const call = { type: this.type, capabilities: { writeOnly: true }, ...Object.fromEntries(packed), ...more }
    const response = valuesOf(await this.handlers[method]?.(call))
    const { state, memory } = valuesOf(Array.isArray(response.imported) ? response.imported[0] : response)
    const texts = (severity: number) =>
      ((response.diagnostics ?? []) as Values[])
        .filter(each => each.severity === severity)
        .map(({ summary, detail }) => [summary, detail].filter(Boolean).join(': '))
    return {
      state: isAbsent(state) ? null : (decode(valuesOf(state).packed as Uint8Array) as Values | null),
      memory: memory as string | undefined,
      replaces: Array.isArray(response.replace) && response.replace.length > 0,
      errors: texts(1),
      warnings: texts(2),
    }
  }

  private async required(method: string, values: Values, more: object = {}): Promise<Result> {
    const result = await this.call(method, values, more)
    if (result.errors.length > 0) throw new Error(result.errors.join('\n'))
    return result
  }

  private adopt({ state, memory, errors, warnings }: Result): string[] {
    this.state = state
    this.memory = memory
    if (errors.length > 0) throw new Error(errors.join('\n'))
    return warnings
  }

  async import(id: string): Promise<void> {
    this.adopt(await this.required('ImportResourceState', {}, { id }))
  }

  private async refresh(): Promise<void> {
    if (this.state) this.adopt(await this.required('ReadResource', { prior: this.state }, { memory: this.memory }))
  }

  private async planChange(prior: Values | null, config: Values, memory: string | undefined): Promise<Result> {
    const validation = await this.call('ValidateResourceConfig', { config })
    if (validation.errors.length > 0) return validation
    const result = await this.call('PlanResourceChange', { prior, config }, { memory })
    if (result.errors.length === 0) assertValid(this.attributes, prior, config, result.state)
    return result
  }

  private async delete(memory: string | undefined): Promise<string[]> {
    return this.adopt(await this.call('ApplyResourceChange', { prior: this.state, planned: null }, { memory }))
  }

  /** Terraform plans again before it applies. */
  private async carryOut(config: Values, shown: Values | null): Promise<string[]> {
    const final = await this.planChange(this.state, config, this.memory)
    if (final.errors.length > 0) throw new Error(final.errors.join('\n'))
    assertAsPlanned(shown, final.state)
    const values = { prior: this.state, planned: final.state, config }
    const warnings = this.adopt(await this.call('ApplyResourceChange', values, { memory: final.memory }))
    assertAsPlanned(final.state, this.state)
    return warnings
  }

  async plan(config: Values, replacement?: Replacement): Promise<Planned> {
    await this.refresh()
    const before = this.state
    // A tainted resource is planned like a new one, without its private state.
    const first = await (replacement === 'taint'
      ? this.planChange(null, config, undefined)
      : this.planChange(before, config, this.memory))
    const replaces = before !== null && (first.replaces || replacement !== undefined)
    const isPlannedTwice = replaces && replacement !== 'taint' && first.errors.length === 0
    const { state, memory, errors } = isPlannedTwice ? await this.planChange(null, config, first.memory) : first
    const inPlace = isDeepStrictEqual(state, before) ? 'none' : 'update'
    const action = errors.length > 0 ? 'refused' : replaces ? 'replace' : before ? inPlace : 'create'
    const apply = async () => {
      if (action === 'refused') throw new Error(errors.join('\n'))
      const warnings = replaces ? await this.delete(memory) : []
      return action === 'none' ? [] : [...warnings, ...(await this.carryOut(config, state))]
    }
    // The warnings of the second plan are never shown.
    return { action, errors, warnings: first.warnings, before: before ?? {}, after: valuesOf(known(state)), apply }
  }

  async destroy(): Promise<string[]> {
    await this.refresh()
    return this.state ? await this.delete(this.memory) : []
  }
}
