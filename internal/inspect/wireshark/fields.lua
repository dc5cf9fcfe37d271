
-- The fields of messages. The strings above contain one item a line. Layouts are parsed when a
-- message needs them.

local MAX_FRAME = 104857600 -- bytes, the default limit of brokers
local MAX_ITEMS = 100000    -- in one message, which take about a second

local proto = Proto("kscope", "Apache Kafka (kscope)")

local function lines(text) return text:gmatch("[^\n]+") end

local errors = {}
for line in lines(ERRORS) do
  local code, name = line:match("(%S+) (%S+)")
  errors[tonumber(code)] = name
end

local apis, api_names = {}, {}
for line in lines(APIS) do
  local key, name, versions = line:match("(%S+) (%S+) ?(.*)")
  apis[tonumber(key)] = {name = name, versions = versions, fallback = {}}
  api_names[tonumber(key)] = name
end
for line in lines(FALLBACKS) do
  local key, code, version = line:match("(%S+) (%S+) (%S+)")
  apis[tonumber(key)].fallback[tonumber(code)] = tonumber(version)
end

local size_field = ProtoField.int32("kscope.frame_size", "Size")
local key_field = ProtoField.int16("kscope.api_key", "API key", base.DEC, api_names)
local version_field = ProtoField.int16("kscope.api_version", "API version")
local id_field = ProtoField.int32("kscope.correlation_id", "Correlation id")
local client_field = ProtoField.string("kscope.client_id", "Client id")
local message_field = ProtoField.string("kscope.message_name", "Message")
local request_field = ProtoField.framenum("kscope.request_in", "Request in", base.NONE, frametype.REQUEST)
local rest_field = ProtoField.bytes("kscope.undecoded_bytes", "Undecoded")
local all = {size_field, key_field, version_field, id_field, client_field, message_field, request_field, rest_field}

-- Fields of the same name have the same filter. If their types differ, one has a suffix.
local names, fields, filters = {}, {}, {}
local constructors = {
  i = ProtoField.int64, s = ProtoField.string, b = ProtoField.bytes, d = ProtoField.double, t = ProtoField.bool,
  e = function(filter, name) return ProtoField.int16(filter, name, base.DEC, errors) end,
  k = function(filter, name) return ProtoField.int16(filter, name, base.DEC, api_names) end,
}
for line in lines(FIELDS) do
  local name, class = line:match("(%S+) (%S+)")
  names[#names + 1] = name
  if constructors[class] then
    local filter = "kscope." .. name:lower()
    if filters[filter] and filters[filter] ~= class then filter = filter .. "_" .. class end
    filters[filter] = class
    fields[#names] = constructors[class](filter, name)
    all[#all + 1] = fields[#names]
  end
end
proto.fields = all

local damage = ProtoExpert.new("kscope.damage", "Damaged, truncated or too long", expert.group.MALFORMED, expert.severity.WARN)
proto.experts = {damage}

local sources, parsed

-- layout returns the operations of a layout as a tree.
local function layout(number)
  if not sources then
    sources, parsed = {}, {}
    for line in lines(LAYOUTS) do sources[#sources + 1] = line end
  end
  if parsed[number] or not sources[number] then return parsed[number] end
  local list, outer = {}, {}
  for kind, null, name, tag, brackets in sources[number]:gmatch("(%a)(%??)(%d*):?(%d*)([()]*)") do
    name = tonumber(name)
    local op = {kind = kind, null = null ~= "", name = names[name], field = fields[name], tag = tonumber(tag)}
    list[#list + 1] = op
    for bracket in brackets:gmatch(".") do
      if bracket == "(" then
        outer[#outer + 1] = list
        op.ops = {}
        list = op.ops
      else
        list = table.remove(outer)
      end
    end
  end
  parsed[number] = list
  return list
end

-- A reader r has the position in the tvb and the limit of the innermost container. Damage
-- ends the reading with an error, which is the reader.
local function fail(r, text)
  r.problem = text
  error(r, 0)
end

local function need(r, size)
  if size < 0 or size > r.limit - r.pos then
    fail(r, string.format("%d bytes expected, %d left", size, r.limit - r.pos))
  end
end

-- guard calls f and returns the description of damage, or nil.
local function guard(r, f, ...)
  r.problem = nil
  local ok, err = pcall(f, r, ...)
  if not ok and err ~= r then error(err, 0) end
  local problem = r.problem
  r.problem = nil
  return problem
end

-- show adds an item. It ends the reading if the message has too many of them.
local function show(r, tree, from, size, ...)
  if size == 0 then return tree end
  r.items = r.items + 1
  if r.items > MAX_ITEMS then fail(r, string.format("only the first %d fields are shown", MAX_ITEMS)) end
  local first = ...
  if type(first) == "string" then return tree:add(r.tvb(from, size), ...) end
  local field, value = ...
  if value == nil then return tree:add(field, r.tvb(from, size)) end
  return tree:add(field, r.tvb(from, size), value)
end

local function uvarint(r)
  local value, scale = 0, 1
  for size = 1, 10 do
    need(r, size)
    local byte = r.tvb(r.pos + size - 1, 1):uint()
    value, scale = value + byte % 128 * scale, scale * 128
    if byte < 128 then return value, size end
  end
  fail(r, "a varint has more than 10 bytes")
end

local function varint(r)
  local value, size = uvarint(r)
  if value % 2 == 0 then return math.floor(value / 2), size end
  return -math.floor(value / 2) - 1, size
end

-- The kinds of lengths and counts: each returns the number, -1 for null, and its size.
local function compact(r)
  local value, size = uvarint(r)
  return value - 1, size
end
local function short(r) need(r, 2) return r.tvb(r.pos, 2):int(), 2 end
local function long(r) need(r, 4) return r.tvb(r.pos, 4):int(), 4 end

local function length(r, op, prefix)
  local n, size = prefix(r)
  if n < -1 or n == -1 and not op.null then fail(r, op.name .. " has the length " .. n) end
  return n, size
end

local read = {} -- functions by kind of operation
local function run(r, ops, tree)
  for _, op in ipairs(ops) do read[op.kind](r, op, tree, op.name) end
end

local function fixed(size, unsigned)
  return function(r, op, tree)
    need(r, size)
    show(r, tree, r.pos, size, op.field, unsigned and Int64.new(r.tvb(r.pos, size):uint()) or nil)
    r.pos = r.pos + size
  end
end
read.t, read.c, read.h, read.i, read.l, read.d = fixed(1), fixed(1), fixed(2), fixed(4), fixed(8), fixed(8)
read.H, read.I = fixed(2, true), fixed(4, true)

local function variable(number)
  return function(r, op, tree)
    local value, size = number(r)
    show(r, tree, r.pos, size, op.field, Int64.new(value))
    r.pos = r.pos + size
  end
end
read.n, read.z, read.Z = variable(uvarint), variable(varint), variable(varint)

-- Kafka's tools write uuids in base64.
local digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
function read.u(r, op, tree)
  need(r, 16)
  local text, bits, count = {}, 0, 0
  for i = 0, 15 do
    bits, count = bits * 256 + r.tvb(r.pos + i, 1):uint(), count + 8
    while count >= 6 do
      local scale = 2 ^ (count - 6)
      local digit = math.floor(bits / scale)
      text[#text + 1] = digits:sub(digit + 1, digit + 1)
      bits, count = bits % scale, count - 6
    end
  end
  local last = math.floor(bits * 2 ^ (6 - count))
  text[#text + 1] = digits:sub(last + 1, last + 1)
  show(r, tree, r.pos, 16, op.field, table.concat(text))
  r.pos = r.pos + 16
end

-- sized reads a length and that many bytes, which contents shows.
local function sized(prefix, contents)
  return function(r, op, tree, label)
    local n, size = length(r, op, prefix)
    if n < 0 then
      show(r, tree, r.pos, size, label .. ": null")
      r.pos = r.pos + size
      return
    end
    need(r, size + n)
    contents(r, op, tree, size, n)
    r.pos = r.pos + size + n
  end
end

local function text(r, op, tree, size, n)
  show(r, tree, r.pos, size + n, op.field, n > 0 and r.tvb(r.pos + size, n):string(ENC_UTF_8) or "")
end

local function bytes(r, op, tree, size, n)
  local item = show(r, tree, r.pos, size + n, string.format("%s: %d B", op.name, n))
  if n > 0 then show(r, item, r.pos + size, n, op.field) end
end

-- batches shows the record batches of a field. Brokers may cut the last one.
local function batches(r, op, tree, size, n)
  local item = show(r, tree, r.pos, size + n, string.format("%s: %d B", op.name, n))
  local start, limit, stop = r.pos, r.limit, r.pos + size + n
  r.pos = r.pos + size
  while r.pos < stop do
    local left, total, magic = stop - r.pos, 0, -1
    if left >= 17 then
      total, magic = r.tvb(r.pos + 8, 4):int() + 12, r.tvb(r.pos + 16, 1):int()
    end
    if total < 17 or total > left or magic == 2 and total < 61 then
      show(r, item, r.pos, left, string.format("Incomplete batch: %d B", left))
      break
    end
    local after = r.pos + total
    local number, label = nil, string.format("Message: magic %d, %d B", magic, total)
    if magic == 2 then
      number = r.tvb(r.pos + 21, 2):uint() % 8 == 0 and BATCH or COMPRESSED
      label = string.format("RecordBatch: %d B", total)
    elseif magic == 1 then
      number = MESSAGE
    end
    local batch = show(r, item, r.pos, total, label)
    r.limit = after
    local problem = number and guard(r, run, layout(number)[1].ops, batch)
    if r.items > MAX_ITEMS then fail(r, problem) end
    if problem then batch:add_proto_expert_info(damage, problem) end
    r.pos = after
  end
  r.pos, r.limit = start, limit
end

read.s, read.S, read.v = sized(short, text), sized(compact, text), sized(varint, text)
read.b, read.B, read.V = sized(long, bytes), sized(compact, bytes), sized(varint, bytes)
read.r, read.R = sized(long, batches), sized(compact, batches)

function read.w(r, op, tree)
  show(r, tree, r.pos, r.limit - r.pos, op.field)
  r.pos = r.limit
end

-- open adds an item for a container whose end is not known yet, and close sets its length.
local function open(r, tree, label) return show(r, tree, r.pos, r.limit - r.pos, label) end
local function close(r, item, start)
  if r.pos > start then item:set_len(r.pos - start) end
end

local function array(prefix)
  return function(r, op, tree, label)
    local n, size = length(r, op, prefix)
    if n > r.limit - r.pos - size then fail(r, string.format("%s has %d elements in %d bytes", op.name, n, r.limit - r.pos - size)) end
    local start, elem = r.pos, op.ops[1]
    local item = open(r, tree, label .. (n < 0 and ": null" or string.format(": %d", n)))
    r.pos = r.pos + size
    for i = 0, n - 1 do read[elem.kind](r, elem, item, string.format("%s %d", elem.name, i)) end
    close(r, item, start)
  end
end
read.a, read.A, read.y = array(long), array(compact), array(varint)

function read.o(r, op, tree, label)
  local start, item = r.pos, open(r, tree, label)
  run(r, op.ops, item)
  if item ~= tree then close(r, item, start) end
end

-- optional reads a struct behind a marker.
local function optional(marker)
  return function(r, op, tree, label)
    local present, size = marker(r)
    if not present then
      show(r, tree, r.pos, size, label .. ": null")
      r.pos = r.pos + size
      return
    end
    local start, item = r.pos, open(r, tree, label)
    r.pos = r.pos + size
    run(r, op.ops, item)
    close(r, item, start)
  end
end
read.O = optional(function(r) need(r, 1) return r.tvb(r.pos, 1):int() >= 0, 1 end)
read.q = optional(function(r) local n, size = uvarint(r) return n > 0, size end)

-- within reads size bytes at the position, which must be what the operations need.
local function within(r, size, ops, tree)
  need(r, size)
  local limit = r.limit
  r.limit = r.pos + size
  run(r, ops, tree)
  if r.pos < r.limit then fail(r, string.format("%d unknown bytes", r.limit - r.pos)) end
  r.limit = limit
end

function read.x(r, op, tree, label)
  local n, size = varint(r)
  need(r, size + n)
  local item = show(r, tree, r.pos, size + n, label)
  r.pos = r.pos + size
  within(r, n, op.ops, item)
end

function read.g(r, op, tree)
  local n, size = uvarint(r)
  if n > (r.limit - r.pos - size) / 2 then fail(r, string.format("%d tagged fields in %d bytes", n, r.limit - r.pos - size)) end
  local start, item = r.pos, open(r, tree, string.format("Tagged fields: %d", n))
  r.pos = r.pos + size
  for _ = 1, n do
    local tag, head = uvarint(r)
    r.pos = r.pos + head
    local length, more = uvarint(r)
    r.pos = r.pos + more
    need(r, length)
    local known
    for _, field in ipairs(op.ops or {}) do
      if field.tag == tag then known = field end
    end
    local field = show(r, item, r.pos - head - more, head + more + length, string.format("Tag %d: %s", tag, known and known.name or "unknown"))
    if known then within(r, length, known.ops, field) else r.pos = r.pos + length end
  end
  close(r, item, start)
end

local no_tags = {kind = "g", name = "Tagged fields"}

-- version returns the version of the header and the number of the layout of a message, or nil.
local function version(api, number, is_request)
  local place = is_request and ":(%d+)/(%d+)" or ":[^ ]*,(%d+)/(%d+)"
  local header, body = (" " .. api.versions):match(" " .. number .. place)
  return tonumber(header), tonumber(body)
end
