import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { requireValid } from '../../core/http/validation.ts'
import { taskSucceeded } from '../../core/restore/kind-restorer.ts'
import { missing, present, readable } from '../../core/restore/report.rules.ts'
import type { RestoreChoice, RestoreSecret } from '../../core/restore/restore.schema.ts'
import type { RestoreRun, Restorer, Site } from '../../core/restore/restorer.ts'
import { ConnectTarget } from './iscsi.schema.ts'
import type { IscsiService } from './iscsi.service.ts'
import type { SharedTargets } from './shared.service.ts'
import { sharedStore } from './shared.store.ts'

const SavedTarget = z.object({
  id: Id,
  target: z.string(),
  portals: z.array(z.object({ address: z.string() })),
  user: z.string().nullable(),
  mutualUser: z.string().optional(),
  /** Absent in the reports of earlier versions. */
  isShared: z.boolean().default(false),
})
type SavedTarget = z.infer<typeof SavedTarget>

const SavedInitiator = z.object({ initiatorName: z.string(), targets: z.array(z.unknown()) })

function secretsOf({ user, mutualUser }: SavedTarget): RestoreSecret[] {
  if (user === null) return []
  const secrets: RestoreSecret[] = [{ field: 'secret', label: `CHAP password of ${user}` }]
  if (mutualUser) secrets.push({ field: 'mutualSecret', label: `Mutual CHAP password of ${mutualUser}` })
  return secrets
}

function requestFor({ target, portals, user, mutualUser }: SavedTarget, secrets: RestoreRun['secrets']) {
  const mutual = mutualUser ? { user: mutualUser, password: secrets.mutualSecret } : undefined
  const chap = user === null ? undefined : { user, password: secrets.secret, mutual }
  return requireValid(ConnectTarget, { target, portals: portals.map(({ address }) => address), chap })
}

const hostsChoice = ({ isShared }: SavedTarget, { host }: Site): RestoreChoice => ({
  name: 'hosts',
  label: 'Hosts to connect',
  options: [
    { value: 'all', label: 'All hosts' },
    { value: 'this', label: `Only ${host.name}` },
  ],
  default: isShared ? 'all' : 'this',
})

/** Connects to the iSCSI targets of the host that wrote a report. */
export const iscsiRestorer = (
  core: Pick<Core, 'store' | 'tasks' | 'hostId'>,
  own: IscsiService,
  shared: SharedTargets,
): Restorer => ({
  kind: 'iscsi-targets',
  noun: 'iSCSI target',
  section: 'iSCSI targets',
  topic: 'iscsi',
  group: 'infrastructure',
  after: ['host-networks'],

  async save() {
    const { targets, ...initiator } = await own.get(core.hostId)
    const ofAllHosts = (await sharedStore(core.store).list()).map(({ config }) => config.target)
    return { ...initiator, targets: targets.map(each => ({ ...each, isShared: ofAllHosts.includes(each.target) })) }
  },

  async plan(site) {
    const former = SavedInitiator.safeParse(site.report.iscsi).data
    if (former === undefined || former.targets.length === 0) return []
    const { initiatorName, targets } = await own.get(site.host.id)
    return readable(former.targets, SavedTarget).map(saved => {
      const named = { id: saved.id, name: saved.target }
      if (targets.some(({ target }) => target === saved.target)) return present(named)
      return missing(named, {
        notes: [initiatorName !== former.initiatorName && `The target must allow the initiator name ${initiatorName}.`],
        secrets: secretsOf(saved),
        choices: site.hosts.length > 1 ? [hostsChoice(saved, site)] : [],
        async create({ secrets, chosen, by }) {
          const wanted = requestFor(saved, secrets)
          const isShared = (chosen(saved.id, 'hosts') ?? hostsChoice(saved, site).default) === 'all'
          const { id, task } = await (isShared ? shared.connect(wanted, by) : own.connect(site.host.id, wanted, by))
          await taskSucceeded(core, task)
          return id
        },
      })
    })
  },
})
