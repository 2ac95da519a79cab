import { z } from 'zod'
import { defineParser } from '../../core/parsers/parser.ts'
import { type Exchange, userIn } from './protocol.ts'

const Texts = z.array(z.string())

/** It verifies the signature too, so the service has to believe its process who the user is. */
export const samlResponseParser = defineParser({
  name: 'saml-response',
  group: 'logins',
  parse: ({ response, exchange }: { response: string; exchange: Exchange }) => userIn(response, exchange),
  result: z.strictObject({
    issuer: z.string(),
    subject: z.string(),
    names: Texts,
    fullName: z.string(),
    groups: Texts,
    whyGroupsUnknown: z.string().optional(),
    whyNoGroups: z.string().optional(),
    sessionEndsAt: z.number().nullable(),
    methods: Texts,
    hasWeakSignature: z.boolean(),
  }),
})
