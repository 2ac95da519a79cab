import type { Logger } from 'pino'
import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { newId } from '../../core/lib/id.ts'
import type { Store } from '../../core/store/store.ts'
import { settingsStore } from '../settings.store.ts'
import { TwoFactorSettings } from './two-factor.schema.ts'

const common = { id: z.string(), name: z.string(), createdAt: Timestamp }

const Totp = z.strictObject({
  ...common,
  secret: z.string(),
  /** The time step of the last accepted code: no code is valid twice. */
  lastStep: z.number(),
})

const Passkey = z.strictObject({
  ...common,
  site: z.string(),
  credentialId: z.string(),
  publicKey: z.string(),
  counter: z.number(),
})
export type Passkey = z.infer<typeof Passkey>

const Factors = z.strictObject({
  format: z.literal(1),
  /** Sessions that began with another value have ended. A reset keeps the record, or earlier sessions would be valid again. */
  enrolment: z.string(),
  totp: Totp.nullable(),
  passkeys: z.array(Passkey),
  recoveryHashes: z.array(z.string()),
})
export type Factors = z.infer<typeof Factors>

export const factorsRecord = defineRecord({
  key: 'settings/second-factors-',
  schema: Factors,
  secrets: { 'totp.secret': 'totp-secret' },
  // Without them, the passwords alone would open a host that has left.
  staysInCluster: false,
  scope: 'installation',
})
const policyRecord = defineRecord({
  key: 'settings/two-factor',
  schema: TwoFactorSettings.extend({ format: z.literal(1) }),
  scope: 'installation',
})

export const policyStore = (store: Store) =>
  settingsStore<TwoFactorSettings>(store, policyRecord, { requiredFor: 'none' })

export const hasFactor = ({ totp, passkeys }: Factors): boolean => totp !== null || passkeys.length > 0

const none = (): Factors => ({ format: 1, enrolment: newId(), totp: null, passkeys: [], recoveryHashes: [] })
const ATTEMPTS = 5

/** The second factors of all users, by user name. */
export function factorsStore(store: Store) {
  const records = openRecords(store, factorsRecord)
  /** What every request of a session needs. */
  const known = new Map<string, { enrolment: string; isEnrolled: boolean }>()
  const note = (name: string, factors: Factors) =>
    known.set(name, { enrolment: factors.enrolment, isEnrolled: hasFactor(factors) })

  /** `edit` is called again when the record was changed in the meantime, and can throw to refuse. */
  const change = async (name: string, edit: (current: Factors) => Partial<Factors>): Promise<void> => {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const { value, revision } = (await records.get(name)) ?? { value: none(), revision: 0 }
      const next = { ...value, ...edit(value) }
      if ((await records.put(name, next, revision)) !== undefined) return void note(name, next)
    }
    throw changedMeanwhile()
  }

  return {
    async follow(log: Logger, signal: AbortSignal): Promise<void> {
      await records.follow((name, found) => (found ? note(name, found.value) : known.delete(name)), { signal, log })
    },
    enrolmentOf: (name: string): string | undefined => known.get(name)?.enrolment,
    isEnrolled: (name: string): boolean => known.get(name)?.isEnrolled ?? false,
    /** Throws for a record that cannot be read, which must not count as having no second factor. */
    read: async (name: string): Promise<Factors> => (await records.get(name))?.value ?? none(),
    change,
    async reset(name: string): Promise<void> {
      if (!(await records.has(name))) return
      const next = none()
      await records.put(name, next)
      note(name, next)
    },
  }
}

export type FactorsStore = ReturnType<typeof factorsStore>
