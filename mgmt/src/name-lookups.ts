import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { Name } from './core/api/common.schema.ts'
import { fromOtherHosts } from './core/api/other-hosts.ts'
import { hasName } from './core/api/page.ts'
import type { NameLookup } from './core/http/names.ts'
import type { Kind, StoredRecord } from './core/kinds/declarations.ts'
import { idsByName, readKind } from './core/kinds/kind-reader.ts'
import { kindsNamed } from './core/kinds/registry.ts'
import type { Deps } from './deps.ts'
import { folderKind } from './model/folders/folder.kind.ts'
import { foldersAt } from './model/folders/folder.rules.ts'
import { FolderName } from './model/folders/folder.schema.ts'
import { nameOnHost } from './model/members/default-names.rules.ts'
import { networkKind } from './network/network.kind.ts'
import { poolKind, volumeKind } from './storage/storage.kind.ts'

type Item = { id: string; name?: string | undefined }

const FreeText = z.string().regex(/^\P{Cc}{1,100}$/u)

const FolderPath = z
  .string()
  .max(1000)
  .regex(/^\P{C}*\/\P{C}*$/u)

const MacAddress = z.string().regex(/^[\da-f]{2}(:[\da-f]{2}){5}$/i)
const NameOnHost = z.string().regex(/^[\w.-]{1,100} on [\w.-]{1,100}$/i)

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
  const stored = (collection: string): NameLookup => {
    const { noun = collection, nameSchema = Name } = kindsNamed(collection)[0] ?? {}
    return { noun, name: nameSchema, ids: name => idsByName(core.store, collection, name) }
  }
  /** Also finds "local on bravo". Members of projects do not know the hosts. */
  const withHostNames = <C>(kind: Kind<C, 'owner'>, isDefault: (record: StoredRecord<C>) => boolean): NameLookup => ({
    ...stored(kind.name),
    name: stored(kind.name).name.or(NameOnHost),
    async ids(name, request, values) {
      if (!name.includes(' ') || request.access?.isMember()) return await stored(kind.name).ids(name, request, values)
      const hostName = (id: string) => hosts.list().find(host => host.id === id)?.name ?? peers.hostName(id)
      return (await readKind(core.store, kind).list())
        .filter(isDefault)
        .map(({ id, name, hostId }) => ({ id, name: nameOnHost(name, hostName(hostId) ?? '') }))
        .filter(hasName(name))
        .map(({ id }) => id)
    },
  })
  const special: Record<string, NameLookup> = {
    // The UI and messages call a disk after its volume, and an adapter after its MAC address.
    disks: {
      noun: 'disk',
      name: Name,
      async ids(name, request) {
        const { disks } = vms.get(vmIdOf(request)).vm.config
        const volumes = readKind(core.store, volumeKind)
        const byVolume = disks.map(async ({ id, volumeId }) => ({ id, name: (await volumes.get(volumeId))?.name }))
        const found = [...disks, ...(await Promise.all(byVolume))].find(hasName(name))
        return found ? [found.id] : []
      },
    },
    nics: among('network adapter', Name.or(MacAddress), request =>
      vms.get(vmIdOf(request)).vm.config.nics.flatMap(nic => [nic, { id: nic.id, name: nic.mac }]),
    ),
    pools: withHostNames(poolKind, ({ config }) => config.type === 'directory'),
    networks: withHostNames(networkKind, ({ config }) => config.builtIn && config.network.type === 'nat'),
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
  return collection => access.withinProjects(collection, special[collection] ?? stored(collection))
}
