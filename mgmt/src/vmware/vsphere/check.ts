import type { Inventory } from '../inventory.schema.ts'
import { whyNotFlat } from '../sources/flat-disk.rules.ts'
import { failedWith, SourceError } from '../sources/source.errors.ts'
import type { VmwareFinding } from '../sources/source.schema.ts'
import type { DataObject } from './data-object.ts'
import { exportControl } from './export.ts'
import { FREE_LICENCE } from './faults.ts'
import { openFlatDisk } from './flat-disk.ts'
import { readCertificate } from './https.ts'
import { checkPrivileges, PRIVILEGES } from './privileges.ts'
import type { Session } from './session.ts'

const TRIAL_MS = 60_000
const MAX_DATASTORES = 16
export const HOST_PROPERTIES = ['name', 'runtime.connectionState', 'summary.config', 'summary.managementServerIp']

type Verdict = Pick<VmwareFinding, 'status' | 'message'>
const passed = (message: string): Verdict => ({ status: 'passed', message })
const warning = (message: string): Verdict => ({ status: 'warning', message })
const failed = (message: string): Verdict => ({ status: 'failed', message })

function checkLogin(user: string, { product, vms }: Inventory): Verdict {
  const login = `Logged in to ${product} as ${user}`
  if (vms.length > 0) return passed(`${login}, who can see ${vms.length === 1 ? 'one VM' : `${vms.length} VMs`}.`)
  return warning(
    `${login}, who can see no VMs. Grant the role at the top of the inventory, and propagate it to children.`,
  )
}

export async function checkLicence(session: Session, signal: AbortSignal): Promise<Verdict> {
  const manager = await session.read(
    (await session.login(signal)).content.get('licenseManager').ref,
    ['licenses'],
    signal,
  )
  return manager.texts('licenses.editionKey').some(edition => /^esx(Basic|\.hypervisor)/i.test(edition))
    ? warning(
        `${FREE_LICENCE} Delete the snapshots of each VM and shut it down yourself; its disk files are then read.`,
      )
    : passed(`The host has the licence "${manager.text('licenses.name')}".`)
}

export async function checkHost(session: Session, host: DataObject, signal: AbortSignal): Promise<Verdict> {
  if (!(await session.login(signal)).isVcenter) {
    const vcenter = host.text('summary.managementServerIp')
    return vcenter
      ? warning(`The vCenter at ${vcenter} manages this host. Connect to it instead, to get folders, tags and rules.`)
      : passed('The host responds.')
  }
  const state = host.text('runtime.connectionState')
  if (state !== 'connected') return warning(`vCenter reports the host as ${state}, so its VMs cannot be imported.`)
  const { address, fingerprint } = session.esxi(
    host.text('name'),
    host.number('summary.config.port'),
    host.get('summary.config'),
  )
  try {
    const found = await readCertificate(address, signal)
    return [found.fingerprint, found.sha1Fingerprint].includes(fingerprint.toUpperCase())
      ? passed(`The host responds at ${address}, with the certificate that vCenter knows.`)
      : failed(
          `${address} has a different certificate than vCenter reports. Correct its address in the source, or reconnect the host in vCenter.`,
        )
  } catch (error) {
    if (!(error instanceof SourceError)) throw error
    return failed(
      `${error.message} Disks come directly from the host: allow HTTPS to it, or enter another address for it in the source.`,
    )
  }
}

/** Templates come first, because a VM cannot be powered on during the trial. */
const stoppedVms = ({ vms }: Inventory) =>
  vms
    .filter(vm => vm.power === 'off' && vm.isAccessible && vm.managedBy === null)
    .sort((a, b) => Number(b.isTemplate) - Number(a.isTemplate))

async function tryExport(session: Session, inventory: Inventory, signal: AbortSignal): Promise<Verdict> {
  const vm = stoppedVms(inventory).find(
    ({ disks, tpm }) =>
      disks.length > 0 && !tpm && !disks.some(disk => disk.isRawDevice || disk.isEncrypted || disk.isShared),
  )
  if (vm === undefined) return warning('Not tried: that needs a template, or a VM that is powered off.')
  try {
    await using lease = await exportControl(session).exportDisks(vm.ref, null, signal)
    for await (const _chunk of lease.disks[0]?.read() ?? []) break
    return passed(`The beginning of a disk of ${vm.name} was exported.`)
  } catch (error) {
    if (!(error instanceof SourceError)) throw error
    const message = `${vm.name} cannot be exported. ${error.message}`
    return failedWith(error, 'licence', 'busy') ? warning(message) : failed(message)
  }
}

/** One flat disk of a stopped VM for each datastore that has one. */
function flatSamples(inventory: Inventory) {
  const disks = stoppedVms(inventory).flatMap(vm => vm.disks.map(disk => ({ vm, disk })))
  return inventory.datastores.flatMap(({ ref, name, type }) => {
    const sample = disks.find(({ disk }) => disk.datastoreRef === ref && whyNotFlat(disk, type) === undefined)
    return sample ? { ...sample, datastore: name } : []
  })
}

export async function checkSource(
  session: Session,
  inventory: Inventory,
  signal: AbortSignal,
): Promise<VmwareFinding[]> {
  /** What cannot be checked is a warning, and does not stop the other checks. */
  async function finding(
    topic: VmwareFinding['topic'],
    subject: string,
    check: (limit: AbortSignal) => Verdict | Promise<Verdict>,
  ): Promise<VmwareFinding> {
    const limit = AbortSignal.timeout(TRIAL_MS)
    try {
      return { topic, subject, ...(await check(AbortSignal.any([signal, limit]))) }
    } catch (error) {
      if (error instanceof SourceError) return { topic, subject, ...warning(error.message) }
      if (limit.aborted) return { topic, subject, ...warning('VMware has not responded within a minute.') }
      throw error
    }
  }

  const { address, user, hostAddresses } = session.config
  const { isVcenter } = await session.login(signal)
  const hosts = await session.list('HostSystem', HOST_PROPERTIES, host => host, signal)
  const [withoutTags] = inventory.notChecked
  const strangers = hostAddresses.filter(
    ({ host }) => !hosts.some(each => each.text('name').toLowerCase() === host.toLowerCase()),
  )
  const findings = await Promise.all([
    finding('connection', address, () => checkLogin(user, inventory)),
    isVcenter
      ? finding('tags', 'Tags', () => (withoutTags ? warning(withoutTags) : passed('Tags can be read.')))
      : finding('licence', 'Licence', limit => checkLicence(session, limit)),
    ...PRIVILEGES.map(needed =>
      finding('privileges', needed.subject, limit => checkPrivileges(session, inventory, needed, limit)),
    ),
    ...hosts.map(host => finding('host', host.text('name'), limit => checkHost(session, host, limit))),
    ...strangers.map(({ host }) =>
      finding('host', host, () => warning('No host has this name, so its address is not used.')),
    ),
  ])

  const samples = flatSamples(inventory).slice(0, MAX_DATASTORES)
  const files = samples.map(({ vm, disk, datastore }) =>
    finding('files', `Disk files on ${datastore}`, async limit => {
      await openFlatDisk(session, vm, disk.key, limit)
      return passed(`A sector of a disk of ${vm.name} was read.`)
    }),
  )
  if (samples.length === 0)
    files.push(
      finding('files', 'Disk files', () =>
        warning('Not tried: that needs a VM on VMFS or NFS that is powered off and has no snapshots.'),
      ),
    )
  // The export comes last, because it locks the files of its VM.
  return [
    ...findings,
    ...(await Promise.all(files)),
    await finding('export', 'Export', limit => tryExport(session, inventory, limit)),
  ]
}
