import { z } from 'zod'
import { open } from '../../core/api/field-marks.ts'
import { LIMITS } from '../hardware/limits.rules.ts'
import { HOST_NAME } from './cloud-init.rules.ts'
import { GuestNetwork } from './cloud-init.schema.ts'
import { WINDOWS_VERSIONS, type WindowsVersion } from './windows.rules.ts'

/** XML cannot contain control characters. */
const isPrintable = (text: string) => !/[\p{Cc}\p{Cs}\ufffe\uffff]/u.test(text)
const password = () => z.string().min(1, 'enter a password').max(127).refine(isPrintable, 'use one line')
const line = (max: number) => z.string().trim().min(1, 'enter a value').max(max).refine(isPrintable, 'use one line')

const languageTag = () =>
  line(16)
    .overwrite(tag => tag.replaceAll('_', '-'))
    .regex(/^[A-Za-z]{2,3}(-[A-Za-z]{4})?-[A-Za-z]{2}$/, 'enter a language and a region, such as en-US')

const ProductKey = line(64)
  .overwrite(key =>
    key
      .toUpperCase()
      .replace(/[\s\p{Pd}]/gu, '')
      .replace(/(.{5})(?=.)/g, '$1-'),
  )
  .refine(key => /^([A-Z\d]{5}-){4}[A-Z\d]{5}$/.test(key), 'enter five groups of five letters and digits')

const RESERVED_USER = /^(administrators|users|guests?|system|none|defaultaccount|wdagutilityaccount)$/i
const LocalUser = line(20)
  .refine(name => !/["/\\[\]:;|=,+*?<>@%]|\.$/.test(name), 'use letters, digits, spaces, dots, "-" and "_"')
  .refine(name => !RESERVED_USER.test(name), 'Windows reserves this name')

export const WindowsDomain = z.strictObject({
  name: open(line(253).regex(HOST_NAME, 'enter a domain, such as corp.example.org')),
  user: open(line(256)).meta({ description: 'account that may join computers: name, DOMAIN\\name or name@domain' }),
  password: open(password()),
  organisationalUnit: open(line(1024).optional()).meta({ description: 'such as OU=Servers,DC=corp,DC=example,DC=org' }),
})

/** The identity that Windows gets at its first boot. */
export const WindowsCustomisation = z.strictObject({
  computerName: open(line(63).optional()).meta({
    description: "up to 15 characters; the VM's name when absent. Several clones get numbers",
  }),
  user: open(LocalUser).default('admin').meta({ description: 'local administrator to create' }),
  password: open(password()).meta({ description: 'for this user and the built-in Administrator' }),
  productKey: open(ProductKey).optional().meta({ writeOnly: true, description: 'not for evaluation ISOs' }),
  language: open(languageTag()).default('en-US').meta({ description: 'must be on the ISO, or in the template' }),
  locale: open(languageTag().optional()).meta({ description: 'keyboard layout and formats; the language when absent' }),
  timeZone: open(line(64).refine(zone => !zone.includes('/'), "use Windows' name, such as W. Europe Standard Time"))
    .default('UTC')
    .meta({ description: "the host's time zone, as `tzutil /l` names it" }),
  networks: open(z.array(GuestNetwork.nullable()).max(LIMITS.nics.max).default([])).meta({
    description:
      'for the adapters in their order; DHCP for null and the rest. Several clones get consecutive addresses',
  }),
  domain: open(WindowsDomain).optional().meta({ description: 'Active Directory domain to join' }),
})
export type WindowsCustomisation = z.infer<typeof WindowsCustomisation>

export const WindowsInstallation = WindowsCustomisation.extend({
  version: open(z.enum(Object.keys(WINDOWS_VERSIONS) as WindowsVersion[])),
  edition: open(line(128).optional()).meta({
    description: 'name or index of an image on the ISO; Pro, or Standard with Desktop Experience, when absent',
  }),
})
export type WindowsInstallation = z.infer<typeof WindowsInstallation>

export const VmWindowsSetup = z.strictObject({
  status: z.enum(['none', 'pending', 'succeeded', 'failed']).meta({
    description: 'the answer file and its passwords exist only while it is pending',
  }),
  problem: z.string().nullable().meta({ description: 'why it has failed, and what to do' }),
})
export type VmWindowsSetup = z.infer<typeof VmWindowsSetup>
