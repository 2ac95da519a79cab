import { z } from 'zod'
import { exceptionsIn, parseException, parseProxyUrl } from './proxy.rules.ts'

const Ca = z
  .string()
  .max(64 * 1024)
  .nullable()
  .meta({ description: 'CA certificates (PEM) of a proxy that inspects TLS; trusted in addition to the public CAs' })

const shown = {
  url: z.string().nullable().meta({ description: 'null when hosts connect directly' }),
  user: z.string(),
  exceptions: z.array(z.string()),
  ca: Ca,
}

/** The settings as returned, without the password. */
export const ProxySettings = z.strictObject({ ...shown, hasPassword: z.boolean() })
export type ProxySettings = z.infer<typeof ProxySettings>

export const StoredProxy = z.strictObject({ ...shown, password: z.string() })
export type StoredProxy = z.infer<typeof StoredProxy>

export const ProxyUpdate = z.strictObject({
  url: z
    .string()
    .trim()
    .max(2048)
    .refine(text => parseProxyUrl(text) !== undefined, 'enter an HTTP proxy, such as http://proxy.example.org:3128')
    .nullable()
    .meta({ description: 'HTTP or HTTPS; credentials in it replace `user` and `password`. null for no proxy' }),
  user: z
    .string()
    .trim()
    .max(256)
    .regex(/^[^:]*$/, 'a user name cannot contain ":"')
    .default(''),
  password: z
    .string()
    .max(1024)
    .optional()
    .meta({ description: 'never returned; when absent, the stored one is kept if `url` and `user` are unchanged' }),
  exceptions: z
    .array(z.string().max(4096))
    .overwrite(texts => [...new Set(texts.flatMap(exceptionsIn))])
    .max(256)
    .superRefine((entries, context) => {
      const wrong = entries.find(entry => parseException(entry) === undefined)
      const message = `"${wrong}" is not a name, an address, or a subnet such as 192.0.2.0/24`
      if (wrong !== undefined) context.addIssue({ code: 'custom', message })
    })
    .default([])
    .meta({
      description: 'hosts that bypass the proxy: domains (including subdomains), addresses and subnets, as in no_proxy',
    }),
  ca: Ca.default(null),
  hasPassword: z.boolean().optional().meta({ description: 'ignored, so that a response can be sent back' }),
})
export type ProxyUpdate = z.infer<typeof ProxyUpdate>
