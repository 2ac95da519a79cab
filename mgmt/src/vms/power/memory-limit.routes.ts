import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { callerMay } from '../../core/api/access.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { MemoryOverride, StartOverrides, VmStartQuery } from './start.schema.ts'

/** Whether a request with `MemoryLimitQuery` overrides the limit. Throws `forbidden` unless its caller could change that. */
export function overrideOf(
  request: FastifyRequest & { query: { overrideMemoryLimit?: string | undefined } },
): MemoryOverride {
  const overridesLimit = request.query.overrideMemoryLimit === 'true'
  if (overridesLimit && !callerMay(request, 'settings:write'))
    throw new ApiError('forbidden', 'Only an administrator can override the memory limit.')
  return { overridesLimit }
}

/** The same for all that a start can overrule. */
export function startOverridesOf(request: FastifyRequest & { query: z.infer<typeof VmStartQuery> }): StartOverrides {
  const { confirmNotRunning, takeFrom } = request.query
  if (confirmNotRunning !== 'true' && takeFrom === undefined) return overrideOf(request)
  if (!callerMay(request, 'settings:write'))
    throw new ApiError('forbidden', 'Only an administrator can confirm that no other host uses the disks of a VM.')
  return { ...overrideOf(request), vouch: { takeFrom } }
}
