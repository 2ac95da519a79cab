import { serializerCompiler as zodSerializer } from '@fastify/type-provider-zod'
import type { FastifyInstance } from 'fastify'
import type { z } from 'zod'
import { abortAtMaxLength } from './length-limits.ts'
import { parseRequest, refusalOf } from './validation.ts'

/** Texts of at least this length are encoded once here, instead of piece by piece during encryption. */
const LARGE = 16 * 1024

/** Fastify accepts buffers too; only its type does not. */
const toJson = (response: unknown): string => {
  const text = JSON.stringify(response)
  return text.length < LARGE ? text : (Buffer.from(text) as unknown as string)
}

/**
 * Requests are validated against their zod schemas. Responses are only validated in development and tests: the compiler
 * has checked the handlers' types, and validating a long list costs more than everything else (adr/0003).
 */
export function useSchemas(app: FastifyInstance, { validateResponses }: { validateResponses: boolean }): void {
  app.setValidatorCompiler<z.ZodType>(({ schema, httpPart }) => {
    abortAtMaxLength(schema)
    return input => {
      const { value, issues } = parseRequest(schema, input)
      return issues.length === 0 ? { value } : { error: refusalOf(issues, httpPart) }
    }
  })
  app.setSerializerCompiler(validateResponses ? zodSerializer : () => toJson)
}
