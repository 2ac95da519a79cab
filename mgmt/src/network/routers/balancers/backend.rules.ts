import { isSameProject } from '../../../core/api/project-id.ts'
import { type Candidate, isMember } from '../../security/membership.rules.ts'
import type { LoadBalancer } from '../router.schema.ts'

/** Anyone can give their VM any tag, so a load balancer only takes backends from one project. */
export const isBackend = (balancer: Pick<LoadBalancer, 'projectId' | 'tags'>, vm: Candidate): boolean =>
  isSameProject(balancer, vm) && isMember({ vmIds: [], tags: balancer.tags }, vm)
