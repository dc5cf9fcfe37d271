
-- From packets to messages.

local pending, answered = {}, {} -- requests by connection and correlation id; by response
function proto.init() pending, answered = {}, {} end

local function connection(client, client_port, broker, broker_port, id)
  return string.format("%s:%d %s:%d %d", tostring(client), client_port, tostring(broker), broker_port, id)
end

-- request reads the fields that the headers of all requests have, and returns the result of
-- version.
local function request(r, pinfo, item)
  need(r, 8)
  local key, number, id = r.tvb(r.pos, 2):int(), r.tvb(r.pos + 2, 2):int(), r.tvb(r.pos + 4, 4):int()
  local api = apis[key]
  show(r, item, r.pos, 2, key_field)
  show(r, item, r.pos + 2, 2, version_field)
  show(r, item, r.pos + 4, 4, id_field)
  r.pos = r.pos + 8
  if not pinfo.visited then
    pending[connection(pinfo.src, pinfo.src_port, pinfo.dst, pinfo.dst_port, id)] = {key = key, version = number, frame = pinfo.number}
  end
  r.name = string.format("%s v%d request", api and api.name or "API " .. key, number)
  if api then return version(api, number, true) end
end

local function response(r, pinfo, item)
  need(r, 4)
  local id = r.tvb(r.pos, 4):int()
  show(r, item, r.pos, 4, id_field)
  r.pos = r.pos + 4
  local here = pinfo.number .. " " .. id
  if not pinfo.visited then
    local there = connection(pinfo.dst, pinfo.dst_port, pinfo.src, pinfo.src_port, id)
    answered[here], pending[there] = pending[there], nil
  end
  local asked = answered[here]
  if not asked then fail(r, "the capture lacks the request") end
  item:add(request_field, asked.frame):set_generated()
  local api, number = apis[asked.key], asked.version
  if api and r.limit - r.pos >= 2 then
    number = math.min(number, api.fallback[r.tvb(r.pos, 2):int()] or number)
  end
  r.name = string.format("%s v%d response", api and api.name or "API " .. asked.key, number)
  if api then return version(api, number, false) end
end

local client_id = {name = "Client id", field = client_field, null = true}

local function message(r, pinfo, item, is_request)
  local header, body = (is_request and request or response)(r, pinfo, item)
  if not header then fail(r, "the API or version is unknown") end
  if is_request and header >= 1 then read.s(r, client_id, item, client_id.name) end
  if header == (is_request and 2 or 1) then read.g(r, no_tags, item) end
  run(r, layout(body)[1].ops, item)
  if r.pos < r.limit then fail(r, string.format("%d unknown bytes follow the message", r.limit - r.pos)) end
end

-- frame shows one message of total bytes, of which the capture may have fewer.
local function frame(tvb, pinfo, tree, offset, total, is_request)
  local captured = math.min(total, tvb:len() - offset)
  local item = tree:add(proto, tvb(offset, captured))
  local r = {tvb = tvb, pos = offset + 4, limit = offset + captured, items = 0, name = is_request and "request" or "response"}
  item:add(size_field, tvb(offset, 4))
  local problem = guard(r, message, pinfo, item, is_request)
  r.limit = offset + captured
  if problem then
    if captured < total and r.items <= MAX_ITEMS then problem = string.format("%d of %d bytes were captured", captured, total) end
    if r.pos < r.limit then item:add(rest_field, tvb(r.pos, r.limit - r.pos)) end
    item:add_proto_expert_info(damage, problem)
  end
  item:append_text(", " .. r.name)
  item:add(message_field, r.name):set_generated()
  return r.name
end

function proto.dissector(tvb, pinfo, tree)
  local offset, all_bytes, shown = 0, tvb:reported_len(), {}
  local is_request = pinfo.dst_port == pinfo.match_uint
  while offset < all_bytes do
    local missing = DESEGMENT_ONE_MORE_SEGMENT
    local total
    if tvb:len() - offset >= 4 then
      local size = tvb(offset, 4):int()
      if size < 4 or size > MAX_FRAME then break end -- not a message of Kafka, such as TLS
      total = size + 4
      missing = total - (all_bytes - offset)
    elseif all_bytes - offset >= 4 then
      break -- the capture lacks the size
    end
    if (not total or missing > 0) and pinfo.can_desegment > 0 then
      pinfo.desegment_offset, pinfo.desegment_len = offset, missing
      offset = all_bytes
      break
    end
    if not total then break end
    shown[#shown + 1] = frame(tvb, pinfo, tree, offset, total, is_request)
    offset = math.min(offset + total, all_bytes)
  end
  if #shown > 0 then
    pinfo.cols.protocol = "Kafka"
    pinfo.cols.info = table.concat(shown, ", ")
  end
  return offset
end

for _, name in ipairs({"tcp.port", "tls.port"}) do
  local ports = DissectorTable.get(name)
  for port = 9092, 9094 do ports:add(port, proto) end
  ports:add_for_decode_as(proto)
end
