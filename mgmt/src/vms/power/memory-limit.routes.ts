import type { FastifyRequest } from 'fastify'
import { callerMay } from '../../core/api/access.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { MemoryOverride } from './start.schema.ts'

/** Whether a request with `MemoryLimitQuery` overrides the limit. Throws `forbidden` unless its caller could change that. */
export function overrideOf(
  request: FastifyRequest & { query: { overrideMemoryLimit?: string | undefined } },
): MemoryOverride {
  const overridesLimit = request.query.overrideMemoryLimit === 'true'
  if (overridesLimit && !callerMay(request, 'settings:write'))
    throw new ApiError('forbidden', 'Only an administrator can override the memory limit.')
  return { overridesLimit }
}
