// @ts-check
// The types of the JSON objects that the REST interface sends. Only the fields that the pages use are declared.

/**
 * @typedef {{user: string, isAdministrator: boolean, canLogOut: boolean, webInterface: string}} CurrentUser
 * @typedef {{id: string, parameters: URLSearchParams, me: CurrentUser}} Visit The argument of each page's `show`.
 * @typedef {{values: string[], isExcludes?: boolean, isRecursive?: boolean}} Resource
 * @typedef {{startTime?: string, endTime?: string, timeZone?: string, recurrences?: object[]}} Period
 * @typedef {{type: string, values: string[]}} Condition
 * @typedef {'policyItems' | 'allowExceptions' | 'denyPolicyItems' | 'denyExceptions' | 'dataMaskPolicyItems'
 *   | 'rowFilterPolicyItems'} ItemKind
 *
 * @typedef {object} Item
 * @property {string[]} [users]
 * @property {string[]} [groups]
 * @property {string[]} [roles]
 * @property {{type: string, isAllowed?: boolean}[]} [accesses]
 * @property {Condition[]} [conditions]
 * @property {boolean} [delegateAdmin]
 * @property {{dataMaskType: string, valueExpr?: string | null, conditionExpr?: string}} [dataMaskInfo]
 * @property {{filterExpr: string}} [rowFilterInfo]
 *
 * @typedef {object} PolicyFields
 * @property {number} [id]
 * @property {string} [guid]
 * @property {number} [version]
 * @property {string} name
 * @property {string} service
 * @property {string} [serviceType]
 * @property {string} [description]
 * @property {string} [zoneName]
 * @property {number} [policyType] 0 for access, 1 for masks, 2 for row filters
 * @property {number} [policyPriority]
 * @property {boolean} isEnabled
 * @property {boolean} [isAuditEnabled]
 * @property {boolean} [isDenyAllElse]
 * @property {Record<string, Resource>} resources
 * @property {Record<string, Resource>[]} [additionalResources]
 * @property {Period[]} [validitySchedules]
 * @property {Condition[]} [conditions]
 * @property {string[]} [policyLabels]
 * @property {Record<string, any>} [options]
 * @property {string} [createdBy]
 * @property {string} [updatedBy]
 * @property {number} [updateTime]
 * @typedef {PolicyFields & Partial<Record<ItemKind, Item[]>>} Policy
 *
 * @typedef {{name: string, parent?: string, recursiveSupported?: boolean, excludesSupported?: boolean}} Level
 * @typedef {{resources?: Level[], accessTypes?: {name: string}[], maskTypes?: {name: string, label: string}[]}} Part
 * @typedef {{name: string, resources: Level[], accessTypes: {name: string}[], dataMaskDef?: Part, rowFilterDef?: Part}}
 *   Definition
 * @typedef {{name: string, type: string}} Service
 *
 * @typedef {'users' | 'groups' | 'roles'} MemberKind
 * @typedef {{id: number, name: string, description?: string}
 *   & Partial<Record<MemberKind, {name: string, isAdmin?: boolean}[]>>} Role
 *
 * @typedef {'adminUsers' | 'adminUserGroups' | 'adminRoles' | 'auditUsers' | 'auditUserGroups' | 'auditRoles'} ZoneList
 * @typedef {{id?: number, name: string, description?: string, tagServices?: string[],
 *   services: Record<string, {resources: Record<string, string[]>[]}>} & Partial<Record<ZoneList, string[]>>} Zone
 */

export {};
