import type { RollingCheck } from '../../../../mgmt/api-types.ts'
import { type Plan, plainObstacle } from '../../plan/plan.ts'
import { evacuationPlan, type PreviewedVm, shutDownAll } from '../hosts/maintenance-plan.ts'

const UNTIL = 'the host has restarted'

/** What a rolling restart or update does to the hosts, and to the VMs that run on them. */
export function rollingPlan(check: RollingCheck, vms: readonly PreviewedVm[], moveVms: boolean): Plan {
  const { hosts, version, warnings, obstacleDetails = check.obstacles.map(text => plainObstacle(text)) } = check
  // A VM may be migrated again when it is the turn of its new host.
  const anywhere = vms.map(vm => ({ ...vm, hostName: null }))
  const ofVms = moveVms ? evacuationPlan(anywhere, UNTIL) : shutDownAll(vms, UNTIL)
  return {
    steps: [
      {
        kind: 'restart',
        title: version === null ? 'Restart in this order' : `Update to version ${version} in this order`,
        items: hosts.map(({ id, name, ...host }) => ({
          id,
          name,
          detail: host.version === version ? 'already up to date' : undefined,
        })),
      },
      ...ofVms.steps,
    ],
    findings: [...obstacleDetails.map(obstacle => ({ obstacle })), ...ofVms.findings],
    warnings,
  }
}
