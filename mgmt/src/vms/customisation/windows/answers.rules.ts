import { ApiError } from '../../../core/api/errors.ts'
import type { WindowsCustomisation, WindowsInstallation } from '../../../model/guest/setup.schema.ts'
import {
  computerNameFrom,
  computerNameProblem,
  driverProblem,
  passwordProblem,
} from '../../../model/guest/windows.rules.ts'
import type { VmConfig, VmCreate } from '../../../model/vms/vm.schema.ts'
import { consecutiveAddresses } from '../../clones/clone.rules.ts'
import { cloneNames } from '../clone-names.rules.ts'
import type { Answers } from './setup.store.ts'

/** From a request to the answers for one VM. Everything that would stop Setup half-way is refused here. */

const invalid = (path: string, message: string) =>
  new ApiError('invalid_request', message, { details: { issues: [{ in: 'body', path, message }] } })

/** `name` is the one in the request, and the VM is number `index`, from 0, of the `count` that it creates. */
export function answersFor(
  wanted: WindowsCustomisation,
  { guestType, nics }: Pick<VmConfig, 'guestType' | 'nics'>,
  { name, count = 1, index = 0 }: { name: string; count?: number; index?: number },
): Answers {
  if (guestType !== 'windows') throw invalid('guestType', 'An answer file needs a VM whose guest OS is Windows.')
  const computerName = cloneNames(wanted.computerName ?? computerNameFrom(name), count)[index] ?? ''
  const badName = computerNameProblem(computerName)
  if (badName) throw invalid('windows.computerName', `Windows cannot be named "${computerName}". ${badName}`)
  if (computerName.toLowerCase() === wanted.user.toLowerCase())
    throw invalid('windows.user', 'The user cannot have the same name as the computer.')
  const badPassword = passwordProblem(wanted.password, wanted.user)
  if (badPassword) throw invalid('windows.password', badPassword)
  if (wanted.domain && nics.length === 0)
    throw invalid('windows.domain.name', 'Joining a domain needs a network adapter.')

  const networks = wanted.networks.flatMap((network, adapter) => {
    if (network === null) return []
    const path = `windows.networks.${adapter}.addresses`
    const mac = nics[adapter]?.mac
    if (mac === undefined) throw invalid(path, `The VM has no network adapter ${adapter + 1}.`)
    const addresses = network.addresses.map(first => {
      const own = consecutiveAddresses(first, count)?.[index]
      if (own === undefined) throw invalid(path, `Enter the first of ${count} consecutive IPv4 addresses in a subnet.`)
      return own
    })
    return [{ ...network, addresses, mac }]
  })
  if (wanted.domain && networks.length === nics.length && networks.every(each => each.nameServers.length === 0))
    throw invalid('windows.networks.0.nameServers', 'Enter a DNS server: Windows needs it to find the domain.')
  return { ...wanted, computerName, networks }
}

const suitsWindows11 = ({ firmware, tpm, secureBoot, cpus, memoryMiB }: VmConfig, diskGiB = 0) =>
  firmware === 'uefi' && tpm && secureBoot && cpus >= 2 && memoryMiB >= 4096 && diskGiB >= 64

export function answersForInstallation(
  { version, edition, ...identity }: WindowsInstallation,
  { name, disks, nics, template }: VmCreate,
  config: VmConfig,
): Answers {
  const answers = answersFor(identity, config, { name })
  if (template) throw invalid('template', 'A template cannot be started. Install Windows first, then convert the VM.')
  if (config.cdromImageId === null) throw invalid('cdromImageId', 'Choose the ISO to install Windows from.')
  if (config.bootOrder[0] !== 'disk' || !config.bootOrder.includes('cdrom'))
    throw invalid('bootOrder', 'An unattended installation must boot from the disk first, and then from the CD.')
  const [first] = disks
  if (first === undefined || disks.some(disk => disk.volumeId || disk.sourceImageId || disk.imageId))
    throw invalid('disks', 'An unattended installation needs a new, empty disk. Attach disks with data afterwards.')
  if (disks.some(({ bus }) => bus !== first.bus))
    throw invalid('disks', 'Put all disks on the same bus: otherwise Windows may count another one as the first.')
  const hasVirtio = ['virtio', 'scsi'].includes(first.bus) || nics.some(({ model }) => model === 'virtio')
  if (hasVirtio && !config.driversImageId)
    throw invalid(
      'driversImageId',
      'Windows has no VirtIO drivers. Choose virtio-win.iso as the driver CD, or use SATA and e1000e.',
    )
  if (version === 'windows-11' && !suitsWindows11(config, first.sizeGiB))
    throw invalid(
      'windows.version',
      'Windows 11 needs UEFI with Secure Boot, a TPM, 2 CPUs, 4 GiB of memory and a 64 GiB disk.',
    )
  return { ...answers, installation: { version, edition, erasesDisk: true } }
}

export function refuseFaultyDrivers({ label }: { label?: string | undefined }): void {
  const problem = driverProblem(label)
  if (problem !== undefined) throw invalid('driversImageId', problem)
}
