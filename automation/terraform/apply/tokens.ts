import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { uniqueTokenName } from '../../client/token-names.ts'
import type { Resource, Setting, Values } from '../../resources/model.ts'
import { memoryOf } from '../plan/memory.ts'
import { type Plan, type PlanInput, planResource } from '../plan/plan.ts'
import { invalid } from '../plan/validate.ts'
import type { Api } from './api.ts'
import { type Job, type Operations, PLAIN } from './operations.ts'

/** Two ways to keep the secret of an API token out of the state: a file, and a token that only exists during a run. */

const NO_PLACE =
  'is required, or the secret would be in the state in plain text. To accept that, set secret_in_state = true'

/** A new token has to say where its secret goes. */
export function planToken(resource: Resource, input: PlanInput): Plan {
  const plan = planResource(resource, input)
  const isIssued = input.prior === null || plan.replace.length > 0
  if (!isIssued || input.config.secretFile || input.config.secretInState) return plan
  return { ...plan, problems: [...plan.problems, invalid(['secret_file'], NO_PLACE)] }
}

export const TOKEN: Operations = {
  ...PLAIN,
  async create(job, wanted) {
    const { secretFile } = wanted
    if (typeof secretFile !== 'string' || secretFile === '') return await PLAIN.create(job, wanted)
    // Fails before the token exists, if its secret could not be stored.
    const scratch = await mkdtemp(`${secretFile}.`).catch((error: NodeJS.ErrnoException) => {
      throw new Error(`Cannot write ${secretFile} (${error.code}).`)
    })
    try {
      await PLAIN.create(job, wanted)
      // An existing file would keep its permissions.
      const draft = join(scratch, 'secret')
      await writeFile(draft, String(job.issued.secret), { mode: 0o600, flush: true })
      await rename(draft, secretFile)
    } finally {
      job.issued = {}
      await rm(scratch, { recursive: true })
    }
  },
}

const jobFor = (api: Api, resource: Resource, id = ''): Job => ({
  api,
  address: { resource, parent: '', id },
  prior: {},
  memory: memoryOf(),
  issued: {},
  warnings: [],
})

export const ephemeralAttributes = ({ settings }: Resource): Setting[] =>
  settings.filter(({ key }) => key !== 'expiresInDays')

/** It expires, because a run that is killed cannot delete it. */
export async function openToken(api: Api, resource: Resource, config: Values) {
  const job = jobFor(api, resource)
  await PLAIN.create(job, { ...config, name: uniqueTokenName(String(config.name)), expiresInDays: 1 })
  return { id: job.address.id, values: { ...config, ...job.issued } }
}

export const closeToken = (api: Api, resource: Resource, id: string): Promise<void> =>
  PLAIN.remove(jobFor(api, resource, id), {})
