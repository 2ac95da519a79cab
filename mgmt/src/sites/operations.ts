import { z } from 'zod'
import { SiteReport, SiteVmQuery, SiteVms } from './site.schema.ts'

/** What sites ask of each other about the link itself. */

const notice = (name: string) => ({ name, request: z.null(), response: z.null() })

export const REPORT = { name: 'site.report', request: z.null(), response: SiteReport }
export const FIND_VMS = { name: 'site.find-vms', request: SiteVmQuery, response: SiteVms }
/** The caller has changed what it grants. */
export const CHANGED = notice('site.changed')
/** The caller is removing the link. */
export const REMOVED = notice('site.removed')
