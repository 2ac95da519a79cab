import { Id } from '../core/api/common.schema.ts'
import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { isKind, kindsNamed } from '../core/kinds/registry.ts'
import { type StoredSecret, secretsIn } from '../core/secrets/stored-secrets.ts'
import type { Store } from '../core/store/store.ts'
import * as iscsi from '../storage/iscsi/iscsi.kind.ts'
import type { SecretInfo } from './secrets.schema.ts'

const MAC_DIGITS = 12
const TARGETS = [
  iscsi.hostTargetRecord,
  iscsi.otherHostTargetRecord,
  iscsi.sharedTargetRecord,
  iscsi.otherSharedTargetRecord,
]

async function targetName(store: Store, id: string): Promise<string | undefined> {
  const found = await Promise.all(TARGETS.map(type => openRecords<{ target: string }>(store, type).listReadable(id)))
  return found.flat().find(record => record.id === id)?.value.target
}

/** The id of a record that follows a resource begins with the id of that resource. */
const ID_LENGTH = 36

async function userOf(store: Store, { type, declaration, recordId }: StoredSecret): Promise<string | undefined> {
  const nameIn = async (collection: string) => {
    const [kind] = kindsNamed(collection)
    return kind && (await readKind(store, kind).header(recordId.slice(0, ID_LENGTH)))?.name
  }
  if (isKind(declaration)) return await nameIn(declaration.name)
  const { scope } = declaration
  if (typeof scope === 'object' && typeof scope.follows === 'string') return await nameIn(scope.follows)
  if (type === 'bmc-password' || type === 'ups-password') return await nameIn('hosts')
  if (type === 'chap-password' || type === 'mutual-chap-password') return await targetName(store, recordId)
  if (type === 'answer-file') return recordId.slice(-MAC_DIGITS).match(/../g)?.join(':')
  return recordId || undefined
}

/** Lists secrets, never their values. `inFiles` are those of this host that are not in a store. */
export function createSecretsService(core: Core, inFiles: () => Promise<SecretInfo[]>) {
  const describe = async (store: Store, hostId: string | null) => {
    const all = await secretsIn(store)
    const wanted = all.filter(({ declaration }) => (declaration.scope === 'host') === (hostId !== null))
    return await Promise.all(
      wanted.map(async (secret): Promise<SecretInfo> => {
        const { type, recordId, keyId, isReadable, changedAt } = secret
        return {
          id: `${type}/${recordId}`,
          type,
          usedBy: (await userOf(store, secret)) ?? null,
          resourceId: Id.safeParse(recordId).data ?? null,
          hostId,
          status: keyId === undefined ? 'unencrypted' : isReadable ? 'encrypted' : 'unreadable',
          changedAt,
        }
      }),
    )
  }
  const ofHost = async () => [...(await describe(core.hostStore, core.hostId)), ...(await inFiles())]
  return { ofHost, list: async () => [...(await describe(core.store, null)), ...(await ofHost())] }
}
export type SecretsService = ReturnType<typeof createSecretsService>
