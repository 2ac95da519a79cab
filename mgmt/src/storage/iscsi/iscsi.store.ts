import { openRecords } from '../../core/kinds/record-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import type { Store } from '../../core/store/store.ts'
import { hostPasswordRecord, hostTargetRecord, otherHostTargetRecord, secretsOf } from './iscsi.kind.ts'
import { isStandardName } from './iscsi.rules.ts'
import type { IscsiLogin, TargetConfig } from './iscsi.schema.ts'

export interface StoredTarget {
  id: string
  hostId: string
  config: TargetConfig
}

/** The targets of each host. Passwords are in separate records, which are never returned. */
export function iscsiStore(store: Store) {
  const standard = openRecords(store, hostTargetRecord)
  const others = openRecords(store, otherHostTargetRecord)
  const passwords = openRecords(store, hostPasswordRecord)
  return {
    async list(hostId: string): Promise<StoredTarget[]> {
      const prefix = `${hostId}-`
      const all = [...(await standard.list(prefix)), ...(await others.list(prefix))]
      return all.map(({ id, value }) => ({ id: id.slice(prefix.length), hostId, config: value }))
    },
    async put({ hostId, id, config }: StoredTarget, login: IscsiLogin | undefined): Promise<void> {
      const own = `${hostId}-${id}`
      await transact(store, [
        login === undefined ? passwords.deleting(own) : passwords.putting(own, secretsOf(login)),
        (isStandardName(config.target) ? standard : others).putting(own, config),
      ])
    },
    async loginOf({ hostId, id, config }: StoredTarget): Promise<IscsiLogin | undefined> {
      if (config.user === null) return undefined
      const found = await passwords.get(`${hostId}-${id}`)
      return found && { user: config.user, ...found.value }
    },
    async delete(hostId: string, id: string): Promise<void> {
      await transact(
        store,
        [standard, others, passwords].map(records => records.deleting(`${hostId}-${id}`)),
      )
    },
  }
}
