import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { Name } from './core/api/common.schema.ts'
import { fromOtherHosts } from './core/api/other-hosts.ts'
import { hasName } from './core/api/page.ts'
import type { NameLookup } from './core/http/names.ts'
import { idsByName, readKind } from './core/kinds/kind-reader.ts'
import { kindsNamed } from './core/kinds/registry.ts'
import type { Deps } from './deps.ts'
import { folderKind } from './model/folders/folder.kind.ts'
import { foldersAt } from './model/folders/folder.rules.ts'
import { FolderName } from './model/folders/folder.schema.ts'

type Item = { id: string; name?: string | undefined }

const FreeText = z.string().regex(/^\P{Cc}{1,100}$/u)

const FolderPath = z
  .string()
  .max(1000)
  .regex(/^\P{C}*\/\P{C}*$/u)

const among = (
  noun: string,
  name: z.ZodType,
  list: (request: FastifyRequest) => Promise<readonly Item[]> | readonly Item[],
): NameLookup => ({
  noun,
  name,
  ids: async (wanted, request) => [...new Set((await list(request)).filter(hasName(wanted)).map(({ id }) => id))],
})

/** How names in requests are found: in the shared store, except for the collections that are listed here. */
export function nameLookups({ core, features, tokens, access }: Deps): (collection: string) => NameLookup {
  const [vms, hosts, { peers }] = [features.vms.service, features.hosts.service, features.cluster.service]
  /** Disks, network adapters and snapshots belong to the VM in the path, or to those with the volume in the path. */
  const vmIdOf = ({ params }: FastifyRequest) => (params as { id: string }).id
  const special: Record<string, NameLookup> = {
    disks: among('disk', Name, request => vms.get(vmIdOf(request)).vm.config.disks),
    nics: among('network adapter', Name, request => vms.get(vmIdOf(request)).vm.config.nics),
    snapshots: among('snapshot', FreeText, request => {
      const ids = [vmIdOf(request), ...vms.snapshotsOfVolume(vmIdOf(request)).map(({ id }) => id)]
      return vms.snapshots.named('').filter(({ vmId }) => ids.includes(vmId))
    }),
    folders: {
      noun: folderKind.noun,
      name: FolderName.or(FolderPath),
      async ids(name) {
        if (!name.includes('/')) return await idsByName(core.store, 'folders', name)
        const all = (await readKind(core.store, folderKind).list()).map(folder => ({ ...folder, ...folder.config }))
        return foldersAt(all, name).map(({ id }) => id)
      },
    },
    tokens: among('API token', FreeText, () => tokens.list()),
    // From the list of members, which also names the hosts that are down.
    hosts: among('host', FreeText.regex(/^[\w.-]+$/), () => [
      ...hosts.list(),
      ...peers.hostIds().flatMap(id => (core.owns({ hostId: id }) ? [] : { id, name: peers.hostName(id) })),
    ]),
    uploads: among('upload', Name, async request => [
      ...(await features.storage.service.uploads.list()),
      ...(await fromOtherHosts<Item>(request, 'uploads')),
    ]),
  }
  return collection => {
    const { noun = collection, nameSchema = Name } = kindsNamed(collection)[0] ?? {}
    const stored: NameLookup = { noun, name: nameSchema, ids: name => idsByName(core.store, collection, name) }
    return access.withinProjects(collection, special[collection] ?? stored)
  }
}
