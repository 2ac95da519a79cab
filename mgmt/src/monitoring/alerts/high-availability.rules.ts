import type { Bmc } from '../../cluster/failover/bmc/bmc.schema.ts'
import type { Stranded } from '../../cluster/failover/protection.port.ts'
import type { PoolFencing } from '../../cluster/failover/storage/storage-fencing.schema.ts'
import type { FailoverCapacity } from '../../cluster/placement/failover-capacity.schema.ts'
import { nameSome } from '../../core/lib/name-some.ts'
import type { VmAtRisk } from '../../vms/failover/failover.port.ts'
import type { Problem } from './problems.rules.ts'

/** Problems of high availability. Pure. */

const ofVm = ({ id, name }: { id: string; name: string }) => ({
  resource: { kind: 'vms' as const, id, name },
  page: `/vms/${id}`,
})

export function riskProblem(vm: VmAtRisk): Problem {
  const common = { ...ofVm(vm), kind: 'vm', severity: 'warning', subject: `${vm.id} ${vm.risk}` } as const
  if (vm.risk === 'disputed')
    return {
      ...common,
      title: `${vm.name} may be running in the former cluster`,
      message:
        'This host is no longer a member of its cluster, so it does not start the VM automatically. If the cluster has the VM or uses its volumes, delete it here and keep its disks. Otherwise, add this host to the cluster again, or start the VM and confirm that no other host uses its disks.',
    }
  if (vm.risk === 'held')
    return {
      ...common,
      title: `Another host holds a disk of ${vm.name}`,
      message: `${vm.reason} This host does not start the VM, and neither changes nor deletes that disk.`,
    }
  if (vm.risk === 'conflict')
    return {
      ...common,
      title: `${vm.name} was changed on both sides of a forced quorum`,
      message: `According to ${vm.hostName}, which has returned, it was changed or deleted in the former cluster. Only one version could be kept. Check its settings, snapshots and data; restore a backup or delete it if they are wrong. It does not start automatically until you have started it once.`,
    }
  return {
    ...common,
    title: `${vm.name} is no longer protected by high availability`,
    message: `${vm.reason} If this is intended, disable "Restart on another host if this one fails" in its settings.`,
    // Longer than a snapshot takes to be noticed as complete.
    raiseAfter: 75,
  }
}

export function capacityProblems({ state: { problem, criticalHost } }: FailoverCapacity): Problem[] {
  if (problem === null || criticalHost === null) return []
  return [
    {
      resource: { kind: 'hosts', ...criticalHost },
      page: '/cluster?tab=availability',
      kind: 'memory',
      severity: 'warning',
      subject: 'failover capacity',
      title: 'Insufficient failover capacity',
      message: `${problem} Shut down VMs, add memory or hosts, or bring unavailable hosts back into service.`,
      raiseAfter: 60,
    },
  ]
}

export function lostStorageProblems({ id, name }: { id: string; name: string }, status: string | undefined): Problem[] {
  if (status === undefined) return []
  return [
    {
      resource: { kind: 'hosts', id, name },
      page: '/cluster?tab=availability',
      kind: 'service',
      severity: 'critical',
      subject: `${id} lost storage`,
      title: `Protected VMs on ${name} are waiting for their storage`,
      message: status,
      // Longer than it takes to hand them over when nothing stands in the way.
      raiseAfter: 30,
    },
  ]
}

export function bmcProblems({ hostId, hostName, problem }: Bmc): Problem[] {
  if (problem === null) return []
  return [
    {
      resource: { kind: 'hosts', id: hostId, name: hostName },
      page: '/cluster?tab=availability',
      kind: 'service',
      severity: 'warning',
      subject: `${hostId} bmc`,
      title: `${hostName} cannot be fenced through its BMC`,
      message: `${problem} Until this is resolved, a failover waits for the watchdog of the host.`,
      // Longer than a BMC takes to restart.
      raiseAfter: 180,
    },
  ]
}

export function storageFencingProblems({ poolId, poolName, hosts }: PoolFencing): Problem[] {
  // A fenced host has an alert of its own.
  const problems = hosts.flatMap(({ name, fenced, problem }) =>
    problem === null || fenced ? [] : [`${name}: ${problem}`],
  )
  if (problems.length === 0) return []
  return [
    {
      resource: { kind: 'pools', id: poolId, name: poolName },
      page: '/cluster?tab=availability',
      kind: 'service',
      severity: 'warning',
      subject: `${poolId} fencing`,
      title: `Storage fencing is not ready for ${poolName}`,
      message: `${problems.slice(0, 3).join(' ')} Until this is resolved, a failover waits for the watchdog of the host.`,
      raiseAfter: 180,
    },
  ]
}

/** Protected VMs of a failed host for which there is no other host. */
export function strandedProblem({ host, taskId, vms }: Stranded): Problem {
  const names = nameSome(vms.map(({ name }) => name))
  const reasons = vms.slice(0, 3).map(({ reason }) => reason)
  return {
    resource: { kind: 'hosts', ...host },
    page: `/tasks?task=${taskId}`,
    kind: 'service',
    severity: 'critical',
    subject: `${host.id} failover`,
    title: `High availability cannot restart ${names} of ${host.name}`,
    message: `${reasons.join(' ')} It keeps trying until another host can take over, or ${host.name} is back.`,
    raiseAfter: 15,
  }
}

export function pausedProblems({ id, name }: { id: string; name: string }, vmNames: readonly string[]): Problem[] {
  if (vmNames.length === 0) return []
  return [
    {
      resource: { kind: 'hosts', id, name },
      page: '/cluster?tab=availability',
      kind: 'service',
      severity: 'critical',
      subject: `${id} paused VMs`,
      title: `High availability has paused ${nameSome(vmNames)} on ${name}`,
      message: `${name} has lost quorum or storage. The VMs resume when that is restored, unless other hosts have restarted them by then.`,
      raiseAfter: 0,
    },
  ]
}
