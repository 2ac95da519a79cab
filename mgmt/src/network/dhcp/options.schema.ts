import { z } from 'zod'

/** A DHCP option has at most 255 bytes, and the search list may get the domain and `internal` too. */
const MAX_LIST_LENGTH = 140
const MAX_DOMAIN_LENGTH = 100
/** The field in the header of a DHCP message has 128 bytes, and ends with a zero. */
const MAX_FILE_LENGTH = 127

const Domain = z
  .string()
  .trim()
  .toLowerCase()
  .overwrite(text => text.replace(/^\.|\.$/g, ''))
  .max(MAX_DOMAIN_LENGTH)
  .regex(/^\w[\w-]{0,62}(\.\w[\w-]{0,62})*$/, 'enter a domain, such as corp.example')

/** What DHCP tells guests besides their addresses. `mark` says who may set them. */
export const dhcpOptionFields = (mark: <T extends z.ZodType>(schema: T) => T) => ({
  domain: mark(Domain.optional()).meta({ description: 'the DNS domain of guests, sent by DHCP' }),
  searchDomains: mark(
    z
      .array(Domain)
      .refine(all => all.join().length <= MAX_LIST_LENGTH, `use at most ${MAX_LIST_LENGTH} characters in all`)
      .optional(),
  ).meta({ description: 'further domains in which guests look up short names, sent by DHCP' }),
  bootFile: mark(
    z
      .string()
      .trim()
      .max(MAX_FILE_LENGTH)
      .regex(/^[\w./\\:?=&%+~@$}{-]+$/, 'enter a file name or URL without spaces, commas or quotes, such as pxelinux.0')
      .optional(),
  ).meta({ description: 'for network boot: a file on `bootServer`, or a URL' }),
  bootServer: mark(z.string().trim().pipe(z.ipv4('enter an IPv4 address')).optional()).meta({
    description: 'the TFTP server that has `bootFile`',
  }),
})
