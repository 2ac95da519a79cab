import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { type InProject, isSameProject, projectIdOf } from '../../core/api/project-id.ts'
import type { Write } from '../../core/kinds/transaction.ts'
import { networksOf } from '../../model/guest/networks.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { addressesIn, type StaticClaim } from '../../network/addresses/book.rules.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import type { GuestReports } from '../guest/reports.ts'
import type { VmRecords } from '../vm.store.ts'

type Addressed = Pick<VmConfig, 'nics' | 'cloudInit' | 'template'>

export interface StaticCheck extends InProject {
  /** One for each VM of the request. */
  configs: readonly Addressed[]
  /** What a VM has already is not checked again. */
  before?: Addressed | undefined
  /** For VMs that come back as they were: only conflicts are refused. */
  isRestored?: boolean
  /** The field of the request, by adapter. */
  fieldOf?: (adapter: number) => string
}

const fieldInSettings = (adapter: number) =>
  `cloudInit.${adapter === 0 ? 'network' : `otherNetworks.${adapter - 1}`}.addresses`

function claimsOf({ nics, cloudInit, template }: Addressed, projectId: string) {
  const networks = cloudInit ? networksOf(cloudInit) : []
  return nics.flatMap(({ networkId, mac, addresses: declared = [], fixedAddress, connected = true }, adapter) => {
    const network = networks[adapter]
    const claim = { networkId, mac, projectId, declared, fixedAddress, isInUse: connected && !template }
    return network ? { adapter, claim: { ...claim, network } satisfies StaticClaim } : []
  })
}

/**
 * Returns the check that every request passes which gives a guest a static address, or connects one that has it. As a step
 * of the commit, it also refuses the second of two simultaneous requests for an address, on whichever hosts they run.
 */
export function staticAddressCheck(
  records: VmRecords,
  networks: Pick<NetworkPort, 'addressBook'>,
  reports: Pick<GuestReports, 'of'>,
): (check: StaticCheck) => Promise<Write> {
  /** A guest could report any address, so that only binds its own project. Only its host knows it. */
  const whyReported = (claim: StaticClaim) => {
    for (const vm of claim.isInUse ? records.all() : []) {
      const { interfaces = [] } = reports.of(vm.id) ?? {}
      const macs = vm.config.nics.flatMap(nic =>
        nic.networkId === claim.networkId && nic.connected !== false ? nic.mac : [],
      )
      const used = interfaces.flatMap(({ mac, addresses }) =>
        mac !== claim.mac && macs.includes(mac ?? '') ? addresses : [],
      )
      const address = addressesIn(claim).find(each => used.includes(each) && !claim.declared.includes(each))
      if (address && isSameProject(vm, claim)) return `The guest of "${vm.name}" is using the address ${address}.`
    }
    return undefined
  }

  return async ({ configs, before, isRestored = false, fieldOf = fieldInSettings, ...owner }) => {
    const projectId = projectIdOf(owner)
    const held = before ? claimsOf(before, projectId).map(({ claim }) => claim) : []
    const wanted = configs.flatMap(config => claimsOf(config, projectId).map(each => ({ ...each, nics: config.nics })))
    const isHeld = ({ network, isInUse, ...claim }: StaticClaim, isInUseToo: boolean) =>
      held.some(
        ({ network: had, isInUse: wasInUse, ...other }) =>
          isDeepStrictEqual([claim, network.addresses, network.gateways], [other, had.addresses, had.gateways]) &&
          (!isInUseToo || wasInUse || !isInUse),
      )
    const changed = wanted.filter(({ claim }) => !isHeld(claim, true))
    if (changed.length === 0) return {}
    // Before the book, so that an address that is added in between fails the commit.
    const write = await records.claimAddress()
    const book = await networks.addressBook()
    for (const { claim, adapter, nics } of changed) {
      const refusal = (code: 'invalid_request' | 'in_use', message: string) =>
        new ApiError(code, message, { details: { issues: [{ in: 'body', path: fieldOf(adapter), message }] } })
      const unusable = isRestored || isHeld(claim, false) ? undefined : book.whyUnusable(claim)
      if (unusable !== undefined) throw refusal('invalid_request', unusable)
      const twice = wanted
        .flatMap(({ claim: other }) =>
          other !== claim && other.networkId === claim.networkId ? addressesIn(other) : [],
        )
        .find(address => addressesIn(claim).includes(address))
      if (twice !== undefined) throw refusal('invalid_request', `The address ${twice} is used twice.`)
      const taken = book.whyTaken(claim, { projectId, nics }) ?? whyReported(claim)
      if (taken !== undefined)
        throw refusal('in_use', `${taken} Choose another, or leave the network adapter disconnected.`)
    }
    return write
  }
}
